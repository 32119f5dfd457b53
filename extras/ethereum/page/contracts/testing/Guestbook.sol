// SPDX-License-Identifier: MIT
pragma solidity ^0.8.26;

/// Has one of each thing that the page's forms must handle. guestbook.json is its artifact.
contract Guestbook {
    struct Entry {
        address author;
        string text;
        uint256[] marks;
    }

    event Signed(address indexed author, uint256 index, string text);

    error TooLong(uint256 length, uint256 limit);

    string public title;
    uint8 public limit;
    Entry[] private entries;

    constructor(string memory title_, uint8 limit_) payable {
        require(limit_ > 0, "the limit is zero");
        title = title_;
        limit = limit_;
    }

    function sign(string calldata text) external {
        sign(text, new uint256[](0));
    }

    function sign(string calldata text, uint256[] memory marks) public payable {
        if (bytes(text).length > limit) revert TooLong(bytes(text).length, limit);
        emit Signed(msg.sender, entries.length, text);
        entries.push(Entry(msg.sender, text, marks));
    }

    function entry(uint256 index) external view returns (Entry memory) {
        return entries[index];
    }

    function totals() external view returns (uint256 count, uint256 tips) {
        return (entries.length, address(this).balance);
    }
}
