//! Records what a transaction does as a list of events, which rehearsal.ts reads. The host bounds the list and the time.
use crate::host::{self, Input, Output};
use crate::machine::Ctx;
use core::mem::take;
use revm::Inspector;
use revm::bytecode::opcode::{self as op, OpCode};
use revm::context::TxEnv;
use revm::interpreter::interpreter_types::{Jumps, LoopControl};
use revm::interpreter::{
    CallInputs, CallOutcome, CallScheme, CreateInputs, CreateOutcome, CreateScheme, InstructionResult, Interpreter,
    InterpreterResult,
};
use revm::primitives::{Address, B256, Log, U256};
use std::collections::{BTreeMap, BTreeSet};

/// The host is asked after this many instructions, which take some tens of microseconds.
const POLL_INSTRUCTIONS: u32 = 1024;

/// A `Recording` of rehearsal.ts.
#[derive(Default)]
pub struct Recording {
    inner_calls: bool,
    data: bool,
    inner_data: bool,
    logs: bool,
    steps: bool,
    stack: bool,
    memory: bool,
    return_data: bool,
    pub accesses: bool,
    pub accounts: bool,
    pub code: bool,
}

impl Recording {
    pub fn read(input: &mut Input) -> Self {
        let [inner_calls, data, inner_data, logs, steps, stack, memory, return_data, accesses, accounts, code] =
            core::array::from_fn(|_| input.flag());
        Self { inner_calls, data, inner_data, logs, steps, stack, memory, return_data, accesses, accounts, code }
    }
}

#[derive(Default)]
pub struct Tracer {
    pub recording: Recording,
    pub events: Output,
    /// The refund counter of each running frame.
    refunds: Vec<i64>,
    instructions: u32,
    last: Instruction,
    touched: BTreeMap<Address, BTreeSet<B256>>,
    created: BTreeSet<Address>,
    destroyed: BTreeSet<Address>,
}

/// The newest instruction, as it was before it ran.
#[derive(Default)]
struct Instruction {
    opcode: u8,
    stack_length: usize,
    /// The account and the slot that it reads or writes.
    access: Option<(Address, Option<B256>)>,
    /// Only for SELFDESTRUCT.
    balance: U256,
}

impl Tracer {
    pub fn touch(&mut self, address: Address, slot: Option<B256>) {
        self.touched.entry(address).or_default().extend(slot);
    }

    /// Ends a transaction. Returns the touched accounts with their slots, and the destroyed accounts.
    pub fn take_accounts(&mut self) -> (BTreeMap<Address, BTreeSet<B256>>, BTreeSet<Address>) {
        self.created.clear();
        (take(&mut self.touched), take(&mut self.destroyed))
    }

    /// Ends a transaction that is invalid or aborted.
    pub fn abandon(&mut self, reason: &str) {
        self.take_accounts();
        self.refunds.clear();
        self.events.bytes("invalid").bytes(reason);
    }

    /// Replaces the events of an invalid or aborted deposit, which follow the first `kept_bytes`, with one failed frame.
    pub fn replace_with_failure(&mut self, kept_bytes: usize, deposit: &TxEnv, reason: &str) {
        self.take_accounts();
        self.refunds.clear();
        self.events.truncate(kept_bytes);
        let TxEnv { caller, kind, value, gas_limit, data, .. } = deposit;
        self.enter("CALL", *caller, kind.into_to().unwrap_or_default(), *value, *gas_limit, data);
        self.exit(&format!("failed deposit: {reason}"), *gas_limit, &[]);
    }

    /// Whether the frame that starts or has just ended is recorded.
    fn records_frame(&self) -> bool {
        self.recording.inner_calls || self.refunds.is_empty()
    }

    fn records_data(&self) -> bool {
        if self.refunds.is_empty() { self.recording.data } else { self.recording.inner_data }
    }

    fn enter(&mut self, kind: &str, from: Address, to: Address, value: U256, gas: u64, input: &[u8]) {
        if self.records_frame() {
            self.events.bytes("enter").bytes(kind).bytes(from).bytes(to).word(value).number(gas);
            self.events.bytes(if self.records_data() { input } else { &[] });
        }
        self.refunds.push(0);
        host::poll(self.events.len());
    }

    fn exit(&mut self, error: &str, gas_used: u64, output: &[u8]) {
        self.refunds.pop();
        if self.records_frame() {
            self.events.bytes("exit").bytes(error).number(gas_used);
            self.events.bytes(if self.records_data() { output } else { &[] });
        }
        host::poll(self.events.len());
    }

    fn end_frame(&mut self, InterpreterResult { result, output, gas }: &InterpreterResult) {
        if result.is_ok_or_revert() {
            return self.exit(&self.error_text(*result), gas.total_gas_spent(), output);
        }
        // Only a creation that cannot pay for its code runs out of gas and has an output.
        if *result == InstructionResult::OutOfGas && !output.is_empty() {
            return self.exit("contract creation code storage out of gas", gas.limit(), &[]);
        }
        self.exit(&self.error_text(*result), gas.limit(), &[]);
    }

    /// geth's text, because clients match it. Empty for a success.
    fn error_text(&self, result: InstructionResult) -> String {
        use InstructionResult::*;
        let Instruction { opcode, stack_length, .. } = self.last;
        let inputs = OpCode::new(opcode).map_or(0, |opcode| opcode.inputs());
        let text = match result {
            Stop | Return | SelfDestruct => "",
            Revert => "execution reverted",
            CallTooDeep => "max call depth exceeded",
            OutOfFunds => "insufficient balance for transfer",
            OutOfGas | MemoryOOG | MemoryLimitOOG | PrecompileOOG => "out of gas",
            InvalidOperandOOG => "gas uint64 overflow",
            ReentrancySentryOOG => "out of gas: not enough gas for reentrancy sentry",
            CallNotAllowedInsideStatic | StateChangeDuringStaticCall => "write protection",
            InvalidJump => "invalid jump destination",
            OutOfOffset => "return data out of bounds",
            CreateCollision => "contract address collision",
            CreateContractSizeLimit => "max code size exceeded",
            CreateContractStartingWithEF => "invalid code: must not begin with 0xef",
            CreateInitCodeSizeLimit => "max initcode size exceeded",
            PrecompileError => "invalid input for the precompile",
            OpcodeNotFound | InvalidFEOpcode | NotActivated => return format!("invalid opcode: {}", name_of(opcode)),
            StackUnderflow => return format!("stack underflow ({stack_length} <=> {inputs})"),
            StackOverflow => "stack limit reached 1024 (1023)",
            other => return format!("{other:?}"),
        };
        text.into()
    }

    fn write_step(&mut self, interpreter: &Interpreter) {
        let Self { events, recording, .. } = self;
        events.bytes("step").word(U256::from(interpreter.bytecode.pc())).bytes(name_of(self.last.opcode));
        events.word(U256::from(interpreter.gas.remaining()));
        let stack = if recording.stack { interpreter.stack.data().as_slice() } else { &[] };
        events.list(stack.iter().copied(), Output::word);
        let memory = interpreter.memory.context_memory();
        events.bytes(if recording.memory { &memory[..] } else { &[] });
        events.bytes(if recording.return_data { &interpreter.return_data.0[..] } else { &[] });
        host::poll(events.len());
    }

    fn write_step_end(&mut self, interpreter: &Interpreter, ctx: &Ctx, refusal: Option<InstructionResult>) {
        if let Some(refund) = self.refunds.last_mut() {
            *refund = interpreter.gas.refunded();
        }
        let error = refusal.map(|result| self.error_text(result)).unwrap_or_default();
        self.events.word(U256::from(interpreter.gas.remaining())).bytes(error);
        self.events.word(U256::from(self.refunds.iter().sum::<i64>().max(0)));
        let stored = self.last.access.filter(|_| refusal.is_none()).and_then(|(address, slot)| {
            let value = ctx.journaled_state.state.get(&address)?.storage.get(&U256::from_be_bytes(slot?.0))?;
            Some((address, slot?, B256::from(value.present_value)))
        });
        self.events
            .list(stored.iter(), |events, (address, slot, value)| events.bytes(address).bytes(slot).bytes(value));
    }

    /// An access list names what an instruction asks for. The accounts also include the code that a call is delegated to.
    fn note_access(&mut self, ctx: &Ctx, address: Address, slot: Option<B256>, has_run: bool) {
        if self.recording.accesses || (self.recording.accounts && has_run) {
            self.touch(address, slot);
        }
        if self.recording.accounts && has_run && is_call(self.last.opcode) {
            let code = ctx.journaled_state.state.get(&address).and_then(|account| account.info.code.as_ref());
            if let Some(delegate) = code.and_then(|code| code.eip7702_address()) {
                self.touch(delegate, None);
            }
        }
    }
}

impl Inspector<Ctx> for Tracer {
    fn step(&mut self, interpreter: &mut Interpreter, ctx: &mut Ctx) {
        let (opcode, stack) = (interpreter.bytecode.opcode(), interpreter.stack.data());
        let own = &interpreter.input.target_address;
        let operand = |depth: usize| stack.iter().nth_back(depth).map(|word| B256::from(*word));
        self.last.opcode = opcode;
        self.last.stack_length = stack.len();
        self.last.access = match opcode {
            op::SLOAD | op::SSTORE => operand(0).map(|slot| (*own, Some(slot))),
            op::BALANCE | op::EXTCODESIZE | op::EXTCODECOPY | op::EXTCODEHASH | op::SELFDESTRUCT => {
                operand(0).map(|word| (Address::from_word(word), None))
            }
            _ if is_call(opcode) => operand(1).map(|word| (Address::from_word(word), None)),
            _ => None,
        };
        if opcode == op::SELFDESTRUCT {
            self.last.balance = ctx.journaled_state.state[own].info.balance;
        }
        self.instructions += 1;
        if self.recording.steps {
            self.write_step(interpreter);
        } else if self.instructions.is_multiple_of(POLL_INSTRUCTIONS) {
            host::poll(self.events.len());
        }
    }

    fn step_end(&mut self, interpreter: &mut Interpreter, ctx: &mut Ctx) {
        if !self.recording.steps && self.last.access.is_none() {
            return;
        }
        let result = interpreter.bytecode.instruction_result();
        let refusal = result.filter(|result| prevents_instruction(*result));
        if self.recording.steps {
            self.write_step_end(interpreter, ctx, refusal);
        }
        let Some((address, slot)) = self.last.access else { return };
        self.note_access(ctx, address, slot, refusal.is_none());
        if result == Some(InstructionResult::SelfDestruct) {
            let own = interpreter.input.target_address;
            self.enter("SELFDESTRUCT", own, address, self.last.balance, 0, &[]);
            self.exit("", 0, &[]);
            if self.created.contains(&own) {
                self.destroyed.insert(own);
            }
        }
    }

    fn log(&mut self, _: &mut Ctx, log: Log) {
        if self.recording.logs {
            self.events.bytes("log").log(&log);
            host::poll(self.events.len());
        }
    }

    fn call(&mut self, ctx: &mut Ctx, inputs: &mut CallInputs) -> Option<CallOutcome> {
        let (kind, from) = match inputs.scheme {
            CallScheme::Call => ("CALL", inputs.caller),
            CallScheme::CallCode => ("CALLCODE", inputs.caller),
            CallScheme::DelegateCall => ("DELEGATECALL", inputs.target_address),
            CallScheme::StaticCall => ("STATICCALL", inputs.caller),
        };
        let input = inputs.input.as_bytes(ctx);
        self.enter(kind, from, inputs.bytecode_address, inputs.call_value(), inputs.gas_limit, &input);
        None
    }

    fn call_end(&mut self, _: &mut Ctx, _: &CallInputs, outcome: &mut CallOutcome) {
        self.end_frame(&outcome.result);
    }

    fn create(&mut self, ctx: &mut Ctx, inputs: &mut CreateInputs) -> Option<CreateOutcome> {
        let kind = if inputs.scheme() == CreateScheme::Create { "CREATE" } else { "CREATE2" };
        let address = inputs.created_address(ctx.journaled_state.state[&inputs.caller()].info.nonce);
        if self.recording.accounts {
            self.touch(address, None);
            self.created.insert(address);
        }
        self.enter(kind, inputs.caller(), address, inputs.value(), inputs.gas_limit(), inputs.init_code());
        None
    }

    fn create_end(&mut self, _: &mut Ctx, _: &CreateInputs, outcome: &mut CreateOutcome) {
        self.end_frame(&outcome.result);
    }
}

fn is_call(opcode: u8) -> bool {
    matches!(opcode, op::CALL | op::CALLCODE | op::DELEGATECALL | op::STATICCALL)
}

/// geth checks the stack and the gas before an instruction runs, and reports only such an error with the instruction.
fn prevents_instruction(result: InstructionResult) -> bool {
    use InstructionResult::*;
    matches!(result, StackUnderflow | StackOverflow | OutOfGas | MemoryOOG | InvalidOperandOOG | ReentrancySentryOOG)
}

fn name_of(opcode: u8) -> String {
    OpCode::new(opcode).map_or_else(|| format!("opcode {opcode:#x} not defined"), |known| known.as_str().into())
}
