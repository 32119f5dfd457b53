const { buildModule } = require("@nomicfoundation/hardhat-ignition/modules");

module.exports = buildModule("BoxModule", (m) => {
  const box = m.contract("Box");
  m.call(box, "store", [7]);
  return { box };
});
