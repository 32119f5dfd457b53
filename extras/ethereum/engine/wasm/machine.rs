//! Sets up revm under the rules of Osaka, and runs one transaction with the surcharges of E11.
use crate::host::Input;
use crate::precompiles::{ECRECOVER, Precompiles};
use crate::tracer::Tracer;
use crate::transaction;
use crate::world::World;
use alloy_eips::{eip2935::HISTORY_STORAGE_ADDRESS, eip4788::BEACON_ROOTS_ADDRESS};
use core::convert::Infallible;
use revm::context::{BlockEnv, CfgEnv, TxEnv};
use revm::context_interface::result::{EVMError, ExecutionResult};
use revm::handler::{EthFrame, Handler, MainnetContext, MainnetHandler, instructions::EthInstructions};
use revm::inspector::InspectorHandler;
use revm::interpreter::interpreter::EthInterpreter;
use revm::primitives::hardfork::SpecId;
use revm::state::EvmState;
use revm::{Context, ExecuteEvm, MainContext, SystemCallCommitEvm};

pub type Ctx = MainnetContext<World>;
pub type Evm = revm::context::Evm<Ctx, Tracer, EthInstructions<EthInterpreter, Ctx>, Precompiles, EthFrame>;

/// A transaction that has run. The world does not have its changes yet.
pub struct Executed {
    pub result: ExecutionResult,
    pub changes: EvmState,
    pub surcharge: u64,
}

pub struct Skipped {
    /// A `SkipReason` of types.ts.
    pub reason: &'static str,
    /// The gas and the precompiles' surcharges that the transaction had spent when it was aborted.
    pub work: u64,
}

const TOO_MUCH_WORK: &str = "too-much-work";

pub fn evm_of(input: &mut Input) -> Evm {
    let world = World::at(input.hash());
    let cfg = CfgEnv::new_with_spec(SpecId::OSAKA).with_chain_id(input.number());
    // The default has no excess blob gas and no difficulty.
    let block = BlockEnv {
        number: input.word(),
        beneficiary: input.address(),
        timestamp: input.word(),
        gas_limit: input.number(),
        basefee: input.number(),
        prevrandao: Some(input.hash()),
        ..BlockEnv::default()
    };
    let ctx = Context::mainnet().with_db(world).with_cfg(cfg).with_block(block);
    let instructions = EthInstructions::new_mainnet_with_spec(SpecId::OSAKA);
    Evm::new_with_inspector(ctx, Tracer::default(), instructions, Precompiles::new())
}

/// The contracts of EIP-7002 and EIP-7251 do nothing (systemContracts.ts), so the engine does not call them.
pub fn run_system_calls(evm: &mut Evm, input: &mut Input) {
    for contract in [HISTORY_STORAGE_ADDRESS, BEACON_ROOTS_ADDRESS] {
        let result = evm.system_call_commit(contract, input.hash().into());
        assert!(result.is_ok_and(|result| result.is_success()), "a system call failed");
    }
}

/// `raw_bytes` is the length of the transaction's encoding.
pub fn transact(evm: &mut Evm, transaction: TxEnv, raw_bytes: u64, is_traced: bool) -> Result<Executed, Skipped> {
    let (byte_work, surcharge_max, recovery) = match &evm.precompiles.tariff {
        Some(tariff) => (tariff.byte_work, tariff.surcharge_max, tariff.surcharge(ECRECOVER, &[], u64::MAX)),
        None => (0, 0, 0),
    };
    let recoveries = recovery * transaction.authorization_list.len() as u64;
    let Some(left) = surcharge_max.checked_sub(byte_work * raw_bytes + recoveries) else {
        return Err(Skipped { reason: TOO_MUCH_WORK, work: 0 });
    };
    evm.precompiles.surcharge_left = left;
    evm.ctx.tx = transaction;

    let mut handler = MainnetHandler::<Evm, EVMError<Infallible>, EthFrame>::default();
    let result =
        if is_traced { handler.inspect_run_without_catch_error(evm) } else { handler.run_without_catch_error(evm) };
    let computed = recoveries + left - evm.precompiles.surcharge_left;
    let result = result.map_err(|error| {
        let skipped = match (evm.precompiles.refused_gas.take(), &error) {
            (Some(refused), _) => Skipped { reason: TOO_MUCH_WORK, work: gas_at_abort(evm, refused) + computed },
            (None, EVMError::Transaction(invalid)) => Skipped { reason: transaction::skip_reason(invalid), work: 0 },
            // Any other error is the engine's, and must not skip the transaction.
            (None, error) => panic!("{error}"),
        };
        _ = handler.catch_error(evm, error);
        skipped
    });
    let changes = evm.finalize();
    let result = result?;

    // A revert can still undo a log or a deployment, so their bytes count only now.
    let stored = if byte_work == 0 { 0 } else { stored_bytes(&result, &changes) };
    let surcharge = computed + byte_work * (raw_bytes + stored);
    if surcharge > surcharge_max {
        return Err(Skipped { reason: TOO_MUCH_WORK, work: gas_before_refunds(&result) + computed });
    }
    Ok(Executed { result, changes, surcharge })
}

/// At least the floor of EIP-7623.
pub fn gas_before_refunds(result: &ExecutionResult) -> u64 {
    result.gas().total_gas_spent().max(result.gas().floor_gas())
}

/// The transaction's gas, without the gas of the refused call and the gas that its callers have kept.
fn gas_at_abort(evm: &mut Evm, refused_gas: u64) -> u64 {
    let mut unspent = refused_gas;
    while evm.frame_stack.index().is_some() {
        unspent += evm.frame_stack.get().interpreter.gas.remaining();
        evm.frame_stack.pop();
    }
    evm.ctx.tx.gas_limit.saturating_sub(unspent)
}

fn stored_bytes(result: &ExecutionResult, changes: &EvmState) -> u64 {
    let logs = if result.is_success() { result.logs() } else { &[] };
    let logged = logs.iter().map(|log| 20 + 32 * log.topics().len() + log.data.data.len());
    let created = changes.values().filter(|account| account.is_created() && !account.is_selfdestructed());
    let deployed = created.filter_map(|account| account.info.code.as_ref()).map(|code| code.len());
    logged.chain(deployed).map(|bytes| bytes as u64).sum()
}
