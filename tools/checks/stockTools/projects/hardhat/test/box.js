const { expect } = require("chai");
const { ethers, network, upgrades } = require("hardhat");

let box, owner, other;

before(async () => {
  [owner, other] = await ethers.getSigners();
  box = await ethers.deployContract("Box");
});

describe("the default accounts", () => {
  it("are Hardhat's", () => {
    expect(owner.address).to.equal("0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266");
  });

  it("read their own writes without waiting for a receipt", async () => {
    await box.store(1);
    expect(await box.value()).to.equal(1);
  });

  it("send five transactions at once", async () => {
    const sent = await Promise.all([1, 2, 3, 4, 5].map((value) => box.store(value)));
    for (const transaction of sent) expect((await transaction.wait()).status).to.equal(1);
  });

  it("sign messages and typed data", async () => {
    expect(ethers.verifyMessage("hello", await other.signMessage("hello"))).to.equal(other.address);
    const typed = [{ name: "Box" }, { Order: [{ name: "counts", type: "uint256[]" }] }, { counts: [1, 2] }];
    expect(ethers.verifyTypedData(...typed, await other.signTypedData(...typed))).to.equal(other.address);
  });
});

describe("the devnet supports Hardhat's Chai matcher", () => {
  it("emit", () => expect(box.connect(other).store(2)).to.emit(box, "Stored").withArgs(other.address, 2));
  it("changeEtherBalances", () => expect(box.store(3, { value: 50 })).to.changeEtherBalances([owner, box], [-50, 50]));
  it("reverted", () => expect(box.clear()).to.be.reverted);
  it("revertedWith", () => expect(box.store(0)).to.be.revertedWith("zero"));
  it("revertedWith, with a gas limit", () => expect(box.store(0, { gasLimit: 99_000 })).to.be.revertedWith("zero"));
  it("revertedWith, in a constructor", () =>
    expect(ethers.deployContract("Lock", [1])).to.be.revertedWith("in the past"));
  it("revertedWithCustomError", () =>
    expect(box.store(101)).to.be.revertedWithCustomError(box, "TooLarge").withArgs(101));
  it("revertedWithPanic", () => expect(box.divide(0)).to.be.revertedWithPanic(0x12));
  it("revertedWithoutReason", () => expect(box.clear()).to.be.revertedWithoutReason());
});

describe("the upgrades plugin", () => {
  it("upgrades a proxy, which keeps its state", async () => {
    const proxy = await upgrades.deployProxy(await ethers.getContractFactory("Box"), [21]);
    const upgraded = await upgrades.upgradeProxy(proxy, await ethers.getContractFactory("BoxV2"));
    await upgraded.double();
    expect(await proxy.value()).to.equal(42);
  });
});

describe("a time lock", () => {
  it("opens after evm_increaseTime", async () => {
    const { timestamp } = await ethers.provider.getBlock("latest");
    const lock = await ethers.deployContract("Lock", [timestamp + 3_600]);
    await expect(lock.open()).to.be.revertedWith("locked");
    await network.provider.send("evm_increaseTime", [3_600]);
    await expect(lock.open()).not.to.be.reverted;
  });
});
