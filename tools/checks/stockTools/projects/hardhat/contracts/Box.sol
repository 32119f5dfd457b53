// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

contract Box {
    uint256 public value;

    error TooLarge(uint256 given);
    event Stored(address indexed by, uint256 value);

    function initialize(uint256 first) external {
        value = first;
    }

    function store(uint256 next) external payable {
        require(next != 0, "zero");
        if (next > 100) revert TooLarge(next);
        value = next;
        emit Stored(msg.sender, next);
    }

    function divide(uint256 divisor) external {
        value /= divisor;
    }

    function clear() external {
        require(msg.sender == address(this));
        value = 0;
    }
}

contract BoxV2 is Box {
    function double() external {
        value *= 2;
    }
}

contract Lock {
    uint256 public opensAt;

    constructor(uint256 time) {
        require(block.timestamp < time, "in the past");
        opensAt = time;
    }

    function open() external {
        require(block.timestamp >= opensAt, "locked");
        opensAt = 0;
    }
}
