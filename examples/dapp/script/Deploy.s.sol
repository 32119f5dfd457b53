// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {Pool} from "../src/Pool.sol";
import {Token} from "../src/Token.sol";

/// The two cheatcodes that the script uses, so that it does not need forge-std.
interface Cheatcodes {
    function startBroadcast() external;
    function stopBroadcast() external;
}

/// Deploys the token and the pool, adds liquidity, buys tokens and sells some of them, in six transactions.
contract Deploy {
    function run() external returns (Token token, Pool pool) {
        Cheatcodes vm = Cheatcodes(address(uint160(uint256(keccak256("hevm cheat code")))));
        vm.startBroadcast();
        token = new Token(1_000_000e18);
        pool = new Pool(token);
        token.approve(address(pool), 10_500e18);
        pool.addLiquidity{value: 10 ether}(10_000e18);
        pool.buy{value: 1 ether}(900e18);
        pool.sell(500e18, 0.5 ether);
        vm.stopBroadcast();
    }
}
