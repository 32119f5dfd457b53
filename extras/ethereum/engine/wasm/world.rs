//! The state during one call: the tries at a root, and the changes of the transactions that have run since.
use crate::host::{self, Output};
use crate::trie::{Store, Trie};
use alloy_consensus::TrieAccount;
use alloy_eips::eip2935::{HISTORY_SERVE_WINDOW, HISTORY_STORAGE_ADDRESS};
use alloy_trie::EMPTY_ROOT_HASH;
use core::{convert::Infallible, mem::take};
use revm::primitives::{Address, AddressMap, B256, Bytes, KECCAK_EMPTY, U256};
use revm::state::{Account, AccountInfo, Bytecode};
use revm::{Database, DatabaseCommit};
use std::collections::BTreeMap;

/// The first byte of a key in the host's store.
const ACCOUNT_NODE: u8 = 0;
const STORAGE_NODE: u8 = 1;
const CODE: u8 = 2;

#[derive(Default)]
pub struct World {
    /// Whether the state may have accounts that only an override can make.
    pub allows_overrides: bool,
    root: B256,
    store: Store,
    accounts: BTreeMap<Address, Entry>,
    codes: BTreeMap<B256, Bytecode>,
}

struct Entry {
    /// The account at the root.
    stored: Option<TrieAccount>,
    /// The account now. Its storage root does not include `changed_slots`.
    current: Option<TrieAccount>,
    changed_slots: BTreeMap<B256, U256>,
}

impl World {
    pub fn at(root: B256) -> Self {
        Self { root, ..Self::default() }
    }

    pub fn account_trie(&mut self) -> Trie<'_> {
        Trie { store: &mut self.store, prefix: vec![ACCOUNT_NODE], root: self.root }
    }

    pub fn storage_trie(&mut self, address: Address, root: B256) -> Trie<'_> {
        Trie { store: &mut self.store, prefix: [&[STORAGE_NODE], address.as_slice()].concat(), root }
    }

    /// An account that does not exist has the empty values.
    pub fn account(&mut self, address: Address) -> TrieAccount {
        self.entry(address).current.unwrap_or_default()
    }

    pub fn exists(&mut self, address: Address) -> bool {
        self.entry(address).current.is_some()
    }

    pub fn code(&mut self, hash: B256) -> Bytecode {
        if hash == KECCAK_EMPTY {
            return Bytecode::default();
        }
        self.codes.entry(hash).or_insert_with(|| bytecode_of(host::read(&code_key(hash)).into())).clone()
    }

    pub fn slot(&mut self, address: Address, slot: B256) -> U256 {
        if let Some(value) = self.entry(address).changed_slots.get(&slot) {
            return *value;
        }
        let root = self.account(address).storage_root;
        let value = self.storage_trie(address, root).get(slot.as_slice(), |_| ());
        value.map_or(U256::ZERO, |value| alloy_rlp::decode_exact(value).expect("a slot is malformed"))
    }

    pub fn set_account(&mut self, address: Address, info: AccountInfo) {
        let old = self.account(address);
        let AccountInfo { nonce, balance, code_hash, code, .. } = info;
        if code_hash != old.code_hash && code_hash != KECCAK_EMPTY {
            let code = code.expect("new code is missing");
            // Accounts share code, so code never becomes obsolete.
            self.store.written.insert(code_key(code_hash), code.original_byte_slice().to_vec());
            self.codes.insert(code_hash, code);
        }
        self.entry(address).current = Some(TrieAccount { nonce, balance, code_hash, ..old });
    }

    /// A withdrawal of EIP-4895. The amount is not zero, so the account is not empty afterwards.
    pub fn credit(&mut self, address: Address, amount: U256) {
        self.entry(address).current.get_or_insert_default().balance += amount;
    }

    /// Only for the first state or one that is never stored, because the nodes of a cleared storage do not become obsolete.
    pub fn override_slots(&mut self, address: Address, clears_storage: bool, slots: Vec<(B256, U256)>) {
        let entry = self.entry(address);
        if clears_storage {
            entry.current.get_or_insert_default().storage_root = EMPTY_ROOT_HASH;
            entry.changed_slots.clear();
        }
        entry.changed_slots.extend(slots);
    }

    /// Updates the tries, and writes the new root and the store's changes.
    pub fn finish(mut self, output: &mut Output) {
        let mut changes = Vec::new();
        for (address, Entry { stored, mut current, changed_slots }) in take(&mut self.accounts) {
            if let Some(account) = &mut current {
                let encoded =
                    |(slot, value): (B256, U256)| (slot, (!value.is_zero()).then(|| alloy_rlp::encode(value)));
                let slots = changed_slots.into_iter().map(encoded);
                account.storage_root = self.storage_trie(address, account.storage_root).update(slots);
            }
            if current != stored {
                changes.push((address, current.map(alloy_rlp::encode)));
            }
        }
        output.bytes(self.account_trie().update(changes));
        output.list(self.store.written.iter(), |output, (key, value)| output.bytes(key).bytes(value));
        output.list(self.store.obsolete.iter(), Output::bytes);
    }

    fn entry(&mut self, address: Address) -> &mut Entry {
        if !self.accounts.contains_key(&address) {
            let encoded = self.account_trie().get(address.as_slice(), |_| ());
            let stored = encoded.map(|encoded| alloy_rlp::decode_exact(encoded).expect("an account is malformed"));
            self.accounts.insert(address, Entry { stored, current: stored, changed_slots: BTreeMap::new() });
        }
        self.accounts.get_mut(&address).expect("the entry is missing")
    }
}

/// Code that only resembles a delegation (EIP-7702) is ordinary code with an invalid first instruction.
pub fn bytecode_of(code: Bytes) -> Bytecode {
    Bytecode::new_raw_checked(code.clone()).unwrap_or_else(|_| Bytecode::new_legacy(code))
}

fn code_key(hash: B256) -> Vec<u8> {
    [&[CODE], hash.as_slice()].concat()
}

impl Database for World {
    type Error = Infallible;

    fn basic(&mut self, address: Address) -> Result<Option<AccountInfo>, Infallible> {
        Ok(self.entry(address).current.map(|TrieAccount { nonce, balance, code_hash, .. }| AccountInfo {
            nonce,
            balance,
            code_hash,
            code: None,
            ..AccountInfo::default()
        }))
    }

    fn code_by_hash(&mut self, hash: B256) -> Result<Bytecode, Infallible> {
        Ok(self.code(hash))
    }

    fn storage(&mut self, address: Address, slot: U256) -> Result<U256, Infallible> {
        Ok(self.slot(address, slot.into()))
    }

    /// revm asks only for the last 256 blocks, and the contract of EIP-2935 has recorded every block since the genesis.
    fn block_hash(&mut self, number: u64) -> Result<B256, Infallible> {
        Ok(self.slot(HISTORY_STORAGE_ADDRESS, U256::from(number % HISTORY_SERVE_WINDOW as u64).into()).into())
    }
}

impl DatabaseCommit for World {
    fn commit(&mut self, changes: AddressMap<Account>) {
        for (address, account) in changes.into_iter().filter(|(_, account)| account.is_touched()) {
            if account.is_selfdestructed() || account.is_empty() {
                // No storage trie has to be deleted. An account with storage has a nonce, so it is not empty (EIP-161),
                // and only the transaction that creates a contract can destroy it (EIP-6780).
                let deleted = self.entry(address).current.take();
                assert!(self.allows_overrides || deleted.is_none_or(|deleted| deleted.storage_root == EMPTY_ROOT_HASH));
                self.entry(address).changed_slots.clear();
                continue;
            }
            let slots = account.changed_storage_slots().map(|(slot, value)| (B256::from(*slot), value.present_value));
            self.entry(address).changed_slots.extend(slots);
            self.set_account(address, account.info);
        }
    }
}
