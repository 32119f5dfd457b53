// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {TrieProof} from "@openzeppelin/contracts/utils/cryptography/TrieProof.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";

/// The L1 side of the bridge (B5): it holds the ether, keeps the inbox, and pays out against outputs that a committee has signed.
/// Nothing proves the execution, so a quorum of the committee can take all funds. It is for test networks.
/// The names in capitals, and those of deposits and withdrawals, are the ABI of the OP Stack's portal and output oracle 2.x.
contract Portal {
    struct Deposit {
        /// The inbox hash after this deposit.
        bytes32 inboxHash;
        /// The payer on the L1, without an alias.
        address sender;
        uint48 timestamp;
        uint32 position;
        /// The deposit's event is in this block, after `position` others. A reader therefore never searches the L1.
        /// It shares a slot with `mint`, so that no slot is ever zero, which would be cheaper to store.
        uint48 blockNumber;
        uint128 mint;
        bool refunded;
    }

    struct Output {
        uint64 number;
        uint64 l2BlockNumber;
        bytes32 outputRoot;
        uint64 deposits;
        bytes32 inboxHash;
        bytes32 committee;
        bytes32 nextCommittee;
    }

    struct StoredOutput {
        bytes32 outputRoot;
        uint128 timestamp;
        uint128 l2BlockNumber;
    }

    struct OutputRootProof {
        bytes32 version;
        bytes32 stateRoot;
        bytes32 messagePasserStorageRoot;
        bytes32 latestBlockhash;
    }

    struct Withdrawal {
        uint256 nonce;
        address sender;
        address target;
        uint256 value;
        uint256 gasLimit;
        bytes data;
    }

    event TransactionDeposited(address indexed from, address indexed to, uint256 indexed version, bytes opaqueData);
    event OutputProposed(
        bytes32 indexed outputRoot, uint256 indexed l2OutputIndex, uint256 indexed l2BlockNumber, uint256 l1Timestamp
    );
    event WithdrawalProven(bytes32 indexed withdrawalHash, address indexed from, address indexed to);
    event WithdrawalFinalized(bytes32 indexed withdrawalHash, bool success);
    event Frozen(uint64 outputNumber);
    event Escaped(address indexed account, uint256 value);
    event Refunded(uint64 indexed index, address indexed sender, uint256 value);

    /// viem chooses the oracle's ABI by this version.
    string public constant version = "2.0.0";
    uint256 public constant FINALIZATION_PERIOD_SECONDS = 0;
    /// viem reads these two, although the L2 has no fixed rhythm.
    uint256 public constant L2_BLOCK_TIME = 1;
    uint256 public constant SUBMISSION_INTERVAL = 1;
    uint256 internal constant PLACEHOLDER = type(uint256).max;

    /// Every deposit must fit into one L2 block and one seat's report.
    uint64 private constant DEPOSIT_GAS_MAX = 1_000_000;
    uint256 private constant DEPOSIT_BYTES_MAX = 16 * 1024;
    uint64 private constant PAYMENT_GAS = 100_000;
    /// The L2 executes deposits of this weight in a second, however costly their code is, and also during a flood of payloads.
    uint256 private constant DEPOSIT_GAS_PER_SECOND = 250_000;
    /// A deposit weighs its gas limit, but at least this much, because the seats report a limited number of deposits and bytes.
    uint256 private constant WEIGHT_GAS_MIN = 50_000;
    uint256 private constant WEIGHT_GAS_PER_BYTE = 32;
    /// For each backlog of this size, a deposit burns its weight once on the L1.
    uint256 private constant BACKLOG_STEP_GAS = 10_000_000;
    /// The most that a call costs its caller: a cold account, its delegate, a value and a new account.
    uint256 private constant CALL_GAS = 40_000;
    uint160 private constant ALIAS_OFFSET = uint160(0x1111000000000000000000000000000000001111);
    address private constant NO_SENDER = address(0xdead);
    bytes32 private constant DOMAIN_TYPE =
        keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
    bytes32 private constant OUTPUT_TYPE = keccak256(
        "Output(uint64 number,uint64 l2BlockNumber,bytes32 outputRoot,uint64 deposits,bytes32 inboxHash,bytes32 committee,bytes32 nextCommittee)"
    );

    /// The portal's address depends on the network ID, and signatures cover the address.
    bytes32 public immutable networkId;
    uint64 public immutable deadlineSeconds;

    bytes32 private committeeHash;
    /// The number of the newest output, or zero.
    uint64 private newest;
    /// How many deposits the newest output has executed.
    uint64 private executedCount;
    uint64 private inboxSize;
    bool private isFrozen;
    /// When the backlog of deposits will be gone: a timestamp, times `DEPOSIT_GAS_PER_SECOND`.
    uint56 private backlogEnd;
    mapping(uint256 index => Deposit) private inbox;
    /// Older outputs stay, so that a newer one does not invalidate a proof that is under way.
    mapping(uint256 number => StoredOutput) internal outputs;
    mapping(bytes32 withdrawalHash => uint256 outputNumber) private provenAt;
    mapping(bytes32 withdrawalHash => bool) public finalizedWithdrawals;
    mapping(address l2Account => bool) public escaped;
    bool private transient paying;
    address private transient payingFor;

    constructor(bytes32 networkId_, bytes32 committee_, uint64 deadlineSeconds_) {
        require(block.chainid != 1, "Portal: for test networks only");
        networkId = networkId_;
        committeeHash = committee_;
        deadlineSeconds = deadlineSeconds_;
    }

    /// A plain payment goes to the account that the payer controls on the L2.
    receive() external payable {
        deposit(callerOnL2(), msg.value, PAYMENT_GAS, "");
    }

    /// Mints the attached ether for the caller on the L2, and then calls `to` with `value` in the caller's name.
    function depositTransaction(address to, uint256 value, uint64 gasLimit, bool isCreation, bytes calldata data)
        external
        payable
    {
        require(!isCreation, "Portal: a deposit cannot create a contract");
        require(gasLimit >= 21_000 && gasLimit <= DEPOSIT_GAS_MAX, "Portal: want 21000 to 1000000 gas");
        require(data.length <= DEPOSIT_BYTES_MAX, "Portal: want at most 16 KiB of data");
        deposit(to, value, gasLimit, data);
    }

    /// @param signatures r, s and v of exactly a quorum, in the order of the members
    function submit(Output calldata output, address[] calldata members, bytes calldata signatures) external {
        require(!isFrozen, "Portal: frozen");
        require(output.number > newest, "Portal: old output");
        require(output.committee == committeeHash, "Portal: not the present committee");
        require(keccak256(abi.encodePacked(members)) == committeeHash, "Portal: not the committee's members");
        require(output.deposits >= executedCount, "Portal: fewer deposits than before");
        bytes32 inboxHash = lastOf(output.deposits).inboxHash;
        require(output.deposits <= inboxSize && output.inboxHash == inboxHash, "Portal: false inbox");
        requireQuorum(digest(output), members, signatures);

        newest = output.number;
        executedCount = output.deposits;
        committeeHash = output.nextCommittee;
        outputs[output.number] = StoredOutput(output.outputRoot, uint128(block.timestamp), output.l2BlockNumber);
        emit OutputProposed(output.outputRoot, output.number, output.l2BlockNumber, block.timestamp);
    }

    /// Works after a freeze too: the L2 has deducted a withdrawal from the balance that an escape pays.
    function proveWithdrawalTransaction(
        Withdrawal calldata withdrawal,
        uint256 outputNumber,
        OutputRootProof calldata roots,
        bytes[] calldata storageProof
    ) external {
        require(withdrawal.target != address(this), "Portal: the portal cannot be a target");
        requireRoots(outputNumber, roots);
        bytes32 hash = hashOf(withdrawal);
        // The passer's `sentMessages` is its storage slot 0.
        bytes memory key = abi.encode(keccak256(abi.encode(keccak256(abi.encode(hash, 0)))));
        require(TrieProof.verify(hex"01", roots.messagePasserStorageRoot, key, storageProof), "Portal: false proof");
        provenAt[hash] = outputNumber;
        emit WithdrawalProven(hash, withdrawal.sender, withdrawal.target);
    }

    function finalizeWithdrawalTransaction(Withdrawal calldata withdrawal) external {
        bytes32 hash = hashOf(withdrawal);
        require(provenAt[hash] != 0, "Portal: not proven");
        require(!finalizedWithdrawals[hash], "Portal: already paid");
        finalizedWithdrawals[hash] = true;
        pay(withdrawal.sender, withdrawal.target, withdrawal.value, withdrawal.gasLimit, withdrawal.data);
        emit WithdrawalFinalized(hash, true);
    }

    function freeze() external {
        require(!isFrozen, "Portal: frozen");
        uint64 time = freezeTime();
        require(time != 0 && block.timestamp >= time, "Portal: no deposit is overdue");
        isFrozen = true;
        emit Frozen(newest);
    }

    /// Pays the caller's L2 balance in the newest output.
    function escape(OutputRootProof calldata roots, bytes[] calldata accountProof) external {
        require(isFrozen, "Portal: not frozen");
        address account = callerOnL2();
        require(!escaped[account], "Portal: already paid");
        requireRoots(newest, roots);
        bytes memory key = abi.encode(keccak256(abi.encodePacked(account)));
        (bytes memory leaf, TrieProof.ProofError fault) = TrieProof.tryTraverse(roots.stateRoot, key, accountProof);
        require(fault == TrieProof.ProofError.NO_ERROR, "Portal: false proof");
        // An account is its nonce, balance, storage root and code hash.
        uint256 balance = RLP.readUint256(RLP.decodeList(leaf)[1]);
        escaped[account] = true;
        pay(NO_SENDER, msg.sender, balance, 0, "");
        emit Escaped(account, balance);
    }

    /// Returns a deposit that the newest output does not contain. What the L2 did after that output does not count.
    function refund(uint64 index) external {
        require(isFrozen, "Portal: not frozen");
        require(index < inboxSize, "Portal: no such deposit");
        require(index >= executedCount, "Portal: the deposit was executed");
        Deposit storage waiting = inbox[index];
        require(!waiting.refunded, "Portal: already paid");
        waiting.refunded = true;
        pay(NO_SENDER, waiting.sender, waiting.mint, 0, "");
        emit Refunded(index, waiting.sender, waiting.mint);
    }

    function status()
        external
        view
        returns (
            uint64 outputNumber,
            uint64 l2BlockNumber,
            uint64 executed,
            uint64 depositCount,
            uint64 freezeAt,
            bool frozen,
            bytes32 committee
        )
    {
        l2BlockNumber = uint64(outputs[newest].l2BlockNumber);
        return (newest, l2BlockNumber, executedCount, inboxSize, freezeTime(), isFrozen, committeeHash);
    }

    /// At most `count` deposits, from the index `first` on.
    function deposits(uint64 first, uint64 count) external view returns (Deposit[] memory list) {
        uint256 available = first < inboxSize ? inboxSize - first : 0;
        list = new Deposit[](count < available ? count : available);
        for (uint256 i = 0; i < list.length; i++) list[i] = inbox[first + i];
    }

    /// Tells the target of a withdrawal who has sent it on the L2. The target must also check that the portal is its caller.
    function l2Sender() external view returns (address) {
        return paying ? payingFor : NO_SENDER;
    }

    /// A proven withdrawal has the timestamp 1. With the real one, viem would wait whenever the L1's clock is ahead of its own.
    function provenWithdrawals(bytes32 hash)
        external
        view
        returns (bytes32 outputRoot, uint128 timestamp, uint128 l2OutputIndex)
    {
        uint256 number = provenAt[hash];
        return (outputs[number].outputRoot, number == 0 ? 0 : 1, uint128(number));
    }

    /// From the output with this index, viem computes how long it sleeps before it looks for the next: two seconds for each L2
    /// block. The next output can come at any moment, so this names a placeholder that is never behind. `status` has the real number.
    function latestOutputIndex() external pure returns (uint256) {
        return PLACEHOLDER;
    }

    /// An output's index is its number. A number that was skipped has an empty output.
    function getL2Output(uint256 number) external view virtual returns (StoredOutput memory) {
        return number == PLACEHOLDER ? StoredOutput(0, 0, type(uint128).max) : outputs[number];
    }

    /// Always the newest output, because nodes prune older states. viem recognizes the text of the error.
    function getL2OutputIndexAfter(uint256 l2BlockNumber) external view returns (uint256) {
        require(
            newest != 0 && l2BlockNumber <= outputs[newest].l2BlockNumber,
            "L2OutputOracle: cannot get output for a block that has not been proposed"
        );
        return newest;
    }

    /// Other deposits can come between a wallet's estimate and the execution, so the gas depends on them only in a flood.
    function deposit(address to, uint256 value, uint64 gasLimit, bytes memory data) private {
        require(!isFrozen, "Portal: frozen");
        require(msg.value <= type(uint128).max, "Portal: too much ether");
        chargeFor(Math.max(gasLimit, WEIGHT_GAS_MIN + WEIGHT_GAS_PER_BYTE * data.length));
        address from = callerOnL2();
        uint64 index = inboxSize++;
        Deposit storage previous = lastOf(index);
        inbox[index] = Deposit({
            inboxHash: keccak256(abi.encode(previous.inboxHash, from, to, msg.value, value, gasLimit, keccak256(data))),
            sender: msg.sender,
            timestamp: uint48(block.timestamp),
            position: uint32(Math.ternary(previous.blockNumber == block.number, previous.position + 1, 0)),
            blockNumber: uint48(block.number),
            mint: uint128(msg.value),
            refunded: false
        });
        emit TransactionDeposited(from, to, 0, abi.encodePacked(msg.value, value, gasLimit, false, data));
    }

    /// The L2 skips no deposit, so an unbounded backlog would allow a freeze. A price bounds the backlog, because an L1 block
    /// has limited gas. A quota would too, but whoever uses up a quota could keep all forced transactions out.
    function chargeFor(uint256 weight) private {
        uint256 nowGas = block.timestamp * DEPOSIT_GAS_PER_SECOND;
        uint256 backlog = Math.saturatingSub(backlogEnd, nowGas);
        backlogEnd = uint56(nowGas + backlog + weight);
        uint256 price = weight * (backlog / BACKLOG_STEP_GAS);
        uint256 left = gasleft();
        require(left > price, "Portal: too little gas for the backlog of deposits");
        left -= price;
        while (gasleft() > left) {}
    }

    /// An account with a key is the same on both chains, also with a delegation (EIP-7702). A contract acts as its alias,
    /// because other code may have its address on the L2. No contract's code can start with 0xef (EIP-3541).
    function callerOnL2() private view returns (address) {
        if (msg.sender == tx.origin) return msg.sender;
        if (msg.sender.code.length == 23 && bytes3(msg.sender.code) == 0xef0100) return msg.sender;
        unchecked {
            return address(uint160(msg.sender) + ALIAS_OFFSET);
        }
    }

    /// The last of the first `count` deposits. For zero, the index wraps around to an entry that is always empty.
    function lastOf(uint256 count) private view returns (Deposit storage) {
        unchecked {
            return inbox[count - 1];
        }
    }

    function digest(Output calldata output) private view returns (bytes32) {
        bytes32 domain =
            keccak256(abi.encode(DOMAIN_TYPE, keccak256("Roundtable Bridge"), keccak256("1"), block.chainid, this));
        return keccak256(abi.encodePacked(hex"1901", domain, keccak256(abi.encode(OUTPUT_TYPE, output))));
    }

    /// Each signer must come later in the list than the one before, so that no member counts twice.
    function requireQuorum(bytes32 hash, address[] calldata members, bytes calldata signatures) private pure {
        require(signatures.length == 65 * (2 * members.length / 3 + 1), "Portal: want exactly a quorum of signatures");
        uint256 seat = 0;
        for (uint256 offset = 0; offset < signatures.length; offset += 65) {
            address signer = ECDSA.recoverCalldata(hash, signatures[offset:offset + 65]);
            while (seat < members.length && members[seat] != signer) seat++;
            require(seat++ < members.length, "Portal: a signer is no member, or out of order");
        }
    }

    function requireRoots(uint256 number, OutputRootProof calldata roots) private view {
        require(keccak256(abi.encode(roots)) == outputs[number].outputRoot, "Portal: not the output's roots");
    }

    function hashOf(Withdrawal calldata w) private pure returns (bytes32) {
        return keccak256(abi.encode(w.nonce, w.sender, w.target, w.value, w.gasLimit, w.data));
    }

    /// All ether leaves here. Payments do not nest, so `l2Sender` always belongs to the present call. A failed call reverts,
    /// and can be repeated. The target gets at least `gasLimit`, because a target that catches a failure could be starved.
    function pay(address sender, address target, uint256 value, uint256 gasLimit, bytes memory data) private {
        require(!paying, "Portal: reentry");
        paying = true;
        payingFor = sender;
        // The callee gets at most 63/64 of the gas (EIP-150), after the data has been copied.
        require(gasleft() >= gasLimit * 64 / 63 + CALL_GAS + data.length, "Portal: too little gas");
        (bool success,) = target.call{value: value}(data);
        require(success, "Portal: the call failed");
        paying = false;
    }

    /// The time from which the portal can be frozen, or zero if no deposit waits.
    function freezeTime() private view returns (uint64) {
        return executedCount < inboxSize ? inbox[executedCount].timestamp + deadlineSeconds : 0;
    }
}

/// The portal of a table with `evm.l1.portal` 2. Behind a load balancer, a client may ask a node that lacks the output whose index
/// another node has named. viem takes an empty output for a real one, but asks again after this error.
contract Portal2 is Portal {
    constructor(bytes32 networkId_, bytes32 committee_, uint64 deadlineSeconds_)
        Portal(networkId_, committee_, deadlineSeconds_)
    {}

    function getL2Output(uint256 number) external view override returns (StoredOutput memory) {
        if (number == PLACEHOLDER) return StoredOutput(0, 0, type(uint128).max);
        require(
            outputs[number].timestamp != 0, "L2OutputOracle: cannot get output for a block that has not been proposed"
        );
        return outputs[number];
    }
}
