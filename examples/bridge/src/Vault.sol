// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {IERC20, SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

interface Portal {
    function depositTransaction(address to, uint256 value, uint64 gasLimit, bool isCreation, bytes calldata data)
        external
        payable;
    function l2Sender() external view returns (address);
}

/// Holds tokens on the L1 while their twins exist on the L2. The token must not take a fee on transfers.
contract Vault {
    uint64 private constant MINT_GAS = 150_000;

    IERC20 public immutable token;
    Portal public immutable portal;
    /// An address on the L2.
    address public immutable twin;

    constructor(IERC20 token_, Portal portal_, address twin_) {
        (token, portal, twin) = (token_, portal_, twin_);
    }

    function deposit(address to, uint256 amount) external {
        // A mint that fails on the L2 would leave the tokens here for ever.
        require(to != address(0), "no recipient");
        SafeERC20.safeTransferFrom(token, msg.sender, address(this), amount);
        portal.depositTransaction(twin, 0, MINT_GAS, false, abi.encodeWithSignature("mint(address,uint256)", to, amount));
    }

    /// Every L2 account can make the portal call this function, so the vault checks both senders.
    function release(address to, uint256 amount) external {
        require(msg.sender == address(portal) && portal.l2Sender() == twin, "not from the twin");
        SafeERC20.safeTransfer(token, to, amount);
    }
}
