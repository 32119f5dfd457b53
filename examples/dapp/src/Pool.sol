// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {Token} from "./Token.sol";

/// Swaps ether and one token so that the product of the two reserves never falls. The pool keeps 0.3 % of each input.
/// To keep the example short, the pool has no shares: liquidity cannot be withdrawn.
contract Pool {
    Token public immutable token;

    event Swapped(address indexed trader, uint256 etherIn, uint256 tokensIn, uint256 etherOut, uint256 tokensOut);

    constructor(Token traded) {
        token = traded;
    }

    /// The caller must first approve the tokens. The ratio of the reserves is the price.
    function addLiquidity(uint256 tokens) external payable {
        require(token.transferFrom(msg.sender, address(this), tokens));
    }

    function buy(uint256 minTokens) external payable returns (uint256 tokens) {
        // The balance already includes the ether of this call.
        tokens = quote(msg.value, address(this).balance - msg.value, token.balanceOf(address(this)));
        require(tokens >= minTokens, "price too high");
        emit Swapped(msg.sender, msg.value, 0, 0, tokens);
        require(token.transfer(msg.sender, tokens));
    }

    function sell(uint256 tokens, uint256 minEther) external returns (uint256 amount) {
        amount = quote(tokens, token.balanceOf(address(this)), address(this).balance);
        require(amount >= minEther, "price too low");
        emit Swapped(msg.sender, 0, tokens, amount, 0);
        require(token.transferFrom(msg.sender, address(this), tokens));
        // The payment comes last, because the recipient can call the pool again.
        (bool paid,) = msg.sender.call{value: amount}("");
        require(paid, "payment refused");
    }

    function quote(uint256 input, uint256 inputReserve, uint256 outputReserve) private pure returns (uint256) {
        require(inputReserve > 0 && outputReserve > 0, "no liquidity");
        uint256 afterFee = input * 997 / 1000;
        return outputReserve * afterFee / (inputReserve + afterFee);
    }
}
