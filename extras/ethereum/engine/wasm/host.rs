//! The boundary to instance.ts. Arguments and results are lists of fields. A field is a length of four bytes,
//! little-endian, and that many bytes. A number is a field that holds its big-endian bytes.
//!
//! Every failure is a panic or an exception of the host. The host then discards the instance.
use core::cell::RefCell;
use revm::primitives::{Address, B256, Log, U256, keccak256};

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Finds a value and returns its length. Throws if the key is missing.
    fn find(key: *const u8, length: usize) -> usize;
    /// Copies the value that `find` found.
    fn copy(into: *mut u8);
    /// Throws an error with this message.
    fn fail(message: *const u8, length: usize);
    /// Throws if a rehearsal has taken too long, or if it may not record so many bytes.
    fn watch(recorded_bytes: usize);
}

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates the arguments of the next call.
#[unsafe(no_mangle)]
extern "C" fn allocate(length: usize) -> *mut u8 {
    std::panic::set_hook(Box::new(|panic| {
        let message = panic.to_string();
        unsafe { fail(message.as_ptr(), message.len()) }
    }));
    BUFFER.set(vec![0; length]);
    BUFFER.with_borrow_mut(|buffer| buffer.as_mut_ptr())
}

/// Runs an exported function. Returns the address of one field that contains the result's fields.
pub fn serve(body: impl FnOnce(&mut Input, &mut Output)) -> *const u8 {
    let mut output = Output(vec![0; 4]);
    body(&mut Input(&BUFFER.take()), &mut output);
    let length = output.0.len() - 4;
    output.0[..4].copy_from_slice(&length.to_le_bytes());
    BUFFER.set(output.0);
    BUFFER.with_borrow(|buffer| buffer.as_ptr())
}

/// Reads a value from the host. Every key ends with the hash of its value.
pub fn read(key: &[u8]) -> Vec<u8> {
    let mut value = vec![0; unsafe { find(key.as_ptr(), key.len()) }];
    unsafe { copy(value.as_mut_ptr()) };
    assert!(key.ends_with(keccak256(&value).as_slice()), "a stored value does not match its hash");
    value
}

/// Lets the host end a rehearsal.
pub fn poll(recorded_bytes: usize) {
    unsafe { watch(recorded_bytes) }
}

pub struct Input<'a>(&'a [u8]);

impl<'a> Input<'a> {
    pub fn has_more(&self) -> bool {
        !self.0.is_empty()
    }

    pub fn bytes(&mut self) -> &'a [u8] {
        let (length, rest) = self.0.split_first_chunk().expect("an argument is missing");
        let (field, rest) = rest.split_at(usize::from_le_bytes(*length));
        self.0 = rest;
        field
    }

    pub fn address(&mut self) -> Address {
        Address::from_slice(self.bytes())
    }

    pub fn hash(&mut self) -> B256 {
        B256::from_slice(self.bytes())
    }

    pub fn word(&mut self) -> U256 {
        U256::from_be_slice(self.bytes())
    }

    pub fn number(&mut self) -> u64 {
        self.word().to()
    }

    pub fn flag(&mut self) -> bool {
        self.number() == 1
    }

    /// An optional value is a list of at most one item.
    pub fn optional<T>(&mut self, read: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.flag().then(|| read(self))
    }

    /// Reads the number of items, and then each item.
    pub fn list<T>(&mut self, read: impl Fn(&mut Self) -> T) -> Vec<T> {
        (0..self.number()).map(|_| read(self)).collect()
    }
}

#[derive(Default)]
pub struct Output(Vec<u8>);

impl Output {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn truncate(&mut self, length: usize) {
        self.0.truncate(length);
    }

    pub fn append(&mut self, fields: &Self) -> &mut Self {
        self.0.extend(&fields.0);
        self
    }

    pub fn bytes(&mut self, field: impl AsRef<[u8]>) -> &mut Self {
        self.0.extend(field.as_ref().len().to_le_bytes());
        self.0.extend(field.as_ref());
        self
    }

    pub fn number(&mut self, number: u64) -> &mut Self {
        self.bytes(number.to_be_bytes())
    }

    /// Without leading zero bytes.
    pub fn word(&mut self, word: U256) -> &mut Self {
        self.bytes(&word.to_be_bytes::<32>()[32 - word.byte_len()..])
    }

    pub fn log(&mut self, log: &Log) -> &mut Self {
        self.bytes(log.address).list(log.topics().iter(), Self::bytes).bytes(&log.data.data)
    }

    /// Writes the number of items, and then each item.
    pub fn list<T>(
        &mut self,
        items: impl ExactSizeIterator<Item = T>,
        write: impl Fn(&mut Self, T) -> &mut Self,
    ) -> &mut Self {
        self.number(items.len() as u64);
        items.fold(self, write)
    }
}
