// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

interface Passer {
    function initiateWithdrawal(address target, uint256 gasLimit, bytes calldata data) external payable;
}

/// The token on the L2. Each unit stands for one in the vault.
contract Twin is ERC20("Example token on the L2", "EXT") {
    Passer private constant PASSER = Passer(0x4200000000000000000000000000000000000016);
    uint160 private constant ALIAS_OFFSET = uint160(0x1111000000000000000000000000000000001111);
    uint256 private constant RELEASE_GAS = 100_000;

    /// An address on the L1.
    address public immutable vault;

    constructor(address vault_) {
        vault = vault_;
    }

    /// The deposits of an L1 contract come from its alias.
    function mint(address to, uint256 amount) external {
        unchecked {
            require(uint160(msg.sender) == uint160(vault) + ALIAS_OFFSET, "not from the vault");
        }
        _mint(to, amount);
    }

    function withdraw(address to, uint256 amount) external {
        // A release that fails on the L1 would leave the tokens in the vault for ever.
        require(to != address(0), "no recipient");
        _burn(msg.sender, amount);
        PASSER.initiateWithdrawal(vault, RELEASE_GAS, abi.encodeWithSignature("release(address,uint256)", to, amount));
    }
}
