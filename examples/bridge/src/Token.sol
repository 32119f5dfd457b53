// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

/// An ordinary token on the L1, which knows nothing of the bridge.
contract Token is ERC20("Example token", "EXT") {
    constructor(uint256 supply) {
        _mint(msg.sender, supply);
    }
}
