//! Reads and updates Merkle-Patricia tries in the host's store. alloy-trie encodes the nodes.
//!
//! A node's key is its trie's prefix, its path and its hash. No key occurs twice in one state, so a node that an update
//! replaces is obsolete without reference counts. All paths of values have 64 nibbles, so no branch holds a value.
use crate::host;
use alloy_rlp::Decodable;
use alloy_trie::nodes::{BranchNode, ExtensionNode, LeafNode, RlpNode, TrieNode};
use alloy_trie::{EMPTY_ROOT_HASH, Nibbles, TrieMask};
use core::mem::take;
use revm::primitives::{B256, keccak256};
use std::collections::{BTreeMap, BTreeSet};

/// The nodes that one call has read, and its changes.
#[derive(Default)]
pub struct Store {
    read: BTreeMap<Vec<u8>, Vec<u8>>,
    pub written: BTreeMap<Vec<u8>, Vec<u8>>,
    pub obsolete: BTreeSet<Vec<u8>>,
}

pub struct Trie<'a> {
    pub store: &'a mut Store,
    pub prefix: Vec<u8>,
    pub root: B256,
}

/// A node during an update. Paths have one nibble in each byte.
#[derive(Default)]
enum Node {
    #[default]
    Empty,
    /// An unchanged subtree.
    Stored(RlpNode),
    Leaf(Vec<u8>, Vec<u8>),
    Extension(Vec<u8>, Box<Node>),
    Branch(Box<[Node; 16]>),
}

impl Trie<'_> {
    /// Passes each stored node on the key's path to `visit`, from the root down.
    pub fn get(&mut self, key: &[u8], mut visit: impl FnMut(&[u8])) -> Option<Vec<u8>> {
        let path = path_of(key);
        let (mut node, mut depth) = (self.root_node(), 0);
        loop {
            node = match node {
                Node::Empty => return None,
                Node::Stored(reference) => match reference.as_hash() {
                    Some(hash) => {
                        let encoded = self.read(self.key(&path[..depth], hash));
                        visit(encoded);
                        decode(encoded)
                    }
                    None => decode(&reference),
                },
                Node::Leaf(rest, value) => return (rest == path[depth..]).then_some(value),
                Node::Extension(shared, _) if !path[depth..].starts_with(&shared) => return None,
                Node::Extension(shared, child) => {
                    depth += shared.len();
                    *child
                }
                Node::Branch(mut children) => {
                    depth += 1;
                    take(&mut children[path[depth - 1] as usize])
                }
            }
        }
    }

    /// Sets each key's value, or deletes the key if the value is `None`. Returns the new root.
    pub fn update<K: AsRef<[u8]>>(mut self, changes: impl IntoIterator<Item = (K, Option<Vec<u8>>)>) -> B256 {
        let mut root = self.root_node();
        for (key, value) in changes {
            root = self.set(root, &path_of(key.as_ref()), 0, value);
        }
        // A root has at least 32 bytes, so its reference is a hash.
        self.save(root, &[]).map_or(EMPTY_ROOT_HASH, |reference| reference.as_hash().expect("the root is inline"))
    }

    fn set(&mut self, node: Node, path: &[u8], depth: usize, value: Option<Vec<u8>>) -> Node {
        let (above, rest) = path.split_at(depth);
        match (self.open(node, above), value) {
            (Node::Branch(mut children), value) => {
                let child = &mut children[rest[0] as usize];
                *child = self.set(take(child), path, depth + 1, value);
                self.collapse(children, above)
            }
            (Node::Extension(shared, child), value) if rest.starts_with(&shared) => {
                prepend(&shared, self.set(*child, path, depth + shared.len(), value))
            }
            (Node::Leaf(own, _), value) if own == rest => value.map_or(Node::Empty, |value| Node::Leaf(own, value)),
            (node, None) => node,
            (Node::Leaf(own, old), Some(value)) => fork(&own, Node::Leaf(Vec::new(), old), rest, value),
            (Node::Extension(shared, child), Some(value)) => fork(&shared, *child, rest, value),
            (_, Some(value)) => Node::Leaf(rest.to_vec(), value),
        }
    }

    /// Replaces a branch that has only one child by that child.
    fn collapse(&mut self, mut children: Box<[Node; 16]>, path: &[u8]) -> Node {
        let mut used = (0..16u8).filter(|&nibble| !matches!(children[nibble as usize], Node::Empty));
        let (Some(only), None) = (used.next(), used.next()) else { return Node::Branch(children) };
        prepend(&[only], self.open(take(&mut children[only as usize]), &[path, &[only]].concat()))
    }

    /// Decodes a stored node in order to change it. Its key is obsolete unless `save` finds the node unchanged.
    fn open(&mut self, node: Node, path: &[u8]) -> Node {
        let Node::Stored(reference) = node else { return node };
        let Some(hash) = reference.as_hash() else { return decode(&reference) };
        let key = self.key(path, hash);
        self.store.obsolete.insert(key.clone());
        decode(self.read(key))
    }

    /// Writes the changed nodes of a subtree, and returns the reference that its parent holds.
    fn save(&mut self, node: Node, path: &[u8]) -> Option<RlpNode> {
        let encoded = alloy_rlp::encode(match node {
            Node::Empty => return None,
            Node::Stored(reference) => return Some(reference),
            Node::Leaf(rest, value) => TrieNode::Leaf(LeafNode::new(Nibbles::from_nibbles(rest), value)),
            Node::Extension(shared, child) => {
                let child = self.save(*child, &[path, &shared].concat()).expect("an extension has no child");
                TrieNode::Extension(ExtensionNode::new(Nibbles::from_nibbles(shared), child))
            }
            Node::Branch(children) => {
                let (mut references, mut mask) = (Vec::new(), TrieMask::default());
                for (nibble, child) in (0..16u8).zip(*children) {
                    let Some(reference) = self.save(child, &[path, &[nibble]].concat()) else { continue };
                    references.push(reference);
                    mask.set_bit(nibble);
                }
                TrieNode::Branch(BranchNode::new(references, mask))
            }
        });
        let reference = RlpNode::from_rlp(&encoded);
        if let Some(hash) = reference.as_hash() {
            let key = self.key(path, hash);
            if !self.store.obsolete.remove(&key) {
                self.store.written.insert(key, encoded);
            }
        }
        Some(reference)
    }

    fn root_node(&self) -> Node {
        if self.root == EMPTY_ROOT_HASH { Node::Empty } else { Node::Stored(RlpNode::word_rlp(&self.root)) }
    }

    fn key(&self, path: &[u8], hash: B256) -> Vec<u8> {
        [&self.prefix, path, hash.as_slice()].concat()
    }

    fn read(&mut self, key: Vec<u8>) -> &[u8] {
        self.store.read.entry(key).or_insert_with_key(|key| host::read(key))
    }
}

fn path_of(key: &[u8]) -> Vec<u8> {
    keccak256(key).iter().flat_map(|byte| [byte >> 4, byte & 15]).collect()
}

fn decode(mut encoded: &[u8]) -> Node {
    match TrieNode::decode(&mut encoded).expect("a trie node is malformed") {
        TrieNode::EmptyRoot => Node::Empty,
        TrieNode::Leaf(leaf) => Node::Leaf(leaf.key.to_vec(), leaf.value),
        TrieNode::Extension(node) => Node::Extension(node.key.to_vec(), Box::new(Node::Stored(node.child))),
        TrieNode::Branch(branch) => {
            let mut children: Box<[Node; 16]> = Box::default();
            for (nibble, reference) in (0..16).filter(|&nibble| branch.state_mask.is_bit_set(nibble)).zip(branch.stack)
            {
                children[nibble as usize] = Node::Stored(reference);
            }
            Node::Branch(children)
        }
    }
}

/// Puts nibbles before a node. A stored node must be a branch.
fn prepend(nibbles: &[u8], node: Node) -> Node {
    match node {
        Node::Leaf(rest, value) => Node::Leaf([nibbles, &rest].concat(), value),
        Node::Extension(shared, child) => Node::Extension([nibbles, &shared].concat(), child),
        branch if nibbles.is_empty() => branch,
        branch => Node::Extension(nibbles.to_vec(), Box::new(branch)),
    }
}

/// Joins a node and a new value by a branch at the first nibble in which their paths differ.
fn fork(node_path: &[u8], node: Node, value_path: &[u8], value: Vec<u8>) -> Node {
    let shared = node_path.iter().zip(value_path).take_while(|(a, b)| a == b).count();
    let mut children: Box<[Node; 16]> = Box::default();
    children[node_path[shared] as usize] = prepend(&node_path[shared + 1..], node);
    children[value_path[shared] as usize] = Node::Leaf(value_path[shared + 1..].to_vec(), value);
    prepend(&value_path[..shared], Node::Branch(children))
}
