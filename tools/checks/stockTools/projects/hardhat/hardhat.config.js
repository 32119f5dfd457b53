require("@nomicfoundation/hardhat-ethers");
require("@nomicfoundation/hardhat-chai-matchers");
require("@nomicfoundation/hardhat-ignition");
require("@openzeppelin/hardhat-upgrades");
const { TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD } = require("hardhat/builtin-tasks/task-names");
const { subtask } = require("hardhat/config");
const { version } = require("solc/package.json");

// Hardhat uses the compiler of the npm package, and downloads none.
subtask(TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD, async () => ({
  compilerPath: require.resolve("solc/soljson.js"),
  isSolcJs: true,
  version,
  longVersion: version,
}));

module.exports = {
  solidity: version,
  networks: { localhost: { url: process.env.RPC_URL } },
  ignition: { strategyConfig: { create2: { salt: `0x${"01".repeat(32)}` } } },
};
