//! revm's precompiles, with the surcharges of E11 and with the moves that a call can ask for.
use crate::host::{self, Input};
use crate::machine::Ctx;
use revm::handler::{EthPrecompiles, PrecompileProvider};
use revm::interpreter::{CallInputs, InterpreterResult};
use revm::precompile::bls12_381_const::{DISCOUNT_TABLE_G1_MSM, DISCOUNT_TABLE_G2_MSM};
use revm::precompile::{bls12_381_utils::msm_required_gas, modexp, utilities::right_pad_with_offset};
use revm::primitives::{Address, AddressSet, U256, hardfork::SpecId};
use std::collections::BTreeMap;

pub const ECRECOVER: u16 = 1;

pub struct Precompiles {
    standard: EthPrecompiles,
    /// The precompile that runs at an address instead of the usual one. With `None`, the account's code runs.
    pub moved: BTreeMap<Address, Option<Address>>,
    /// Without a tariff, nothing has a surcharge.
    pub tariff: Option<Tariff>,
    /// What the running transaction may still spend on surcharges.
    pub surcharge_left: u64,
    /// The gas of the call that has aborted the running transaction.
    pub refused_gas: Option<u64>,
    /// Whether the host may end the run before each call.
    pub polls: bool,
}

/// A `Tariff` of work.ts.
pub struct Tariff {
    pub byte_work: u64,
    pub surcharge_max: u64,
    weights: Vec<(u16, u64)>,
}

impl Tariff {
    pub fn read(input: &mut Input) -> Self {
        Self {
            byte_work: input.number(),
            surcharge_max: input.number(),
            weights: input.list(|input| (input.word().to(), input.number())),
        }
    }

    /// A call with less gas than its price fails before it computes anything, so it has no surcharge.
    pub fn surcharge(&self, precompile: u16, input: &[u8], gas: u64) -> u64 {
        let Some((_, weight)) = self.weights.iter().find(|(number, _)| *number == precompile) else { return 0 };
        let price = price(precompile, input);
        if price > gas { 0 } else { price.saturating_mul(weight - 1) }
    }
}

impl Precompiles {
    pub fn new() -> Self {
        Self {
            standard: EthPrecompiles::new(SpecId::OSAKA),
            moved: BTreeMap::new(),
            tariff: None,
            surcharge_left: 0,
            refused_gas: None,
            polls: false,
        }
    }
}

impl PrecompileProvider<Ctx> for Precompiles {
    type Output = InterpreterResult;

    fn set_spec(&mut self, _: SpecId) -> bool {
        false
    }

    fn run(&mut self, ctx: &mut Ctx, inputs: &CallInputs) -> Result<Option<InterpreterResult>, String> {
        let moved;
        let inputs = match self.moved.get(&inputs.bytecode_address) {
            None => inputs,
            Some(None) => return Ok(None),
            Some(Some(address)) => {
                moved = CallInputs { bytecode_address: *address, ..inputs.clone() };
                &moved
            }
        };
        let address = inputs.bytecode_address;
        if !self.standard.contains(&address) {
            return Ok(None);
        }
        if self.polls {
            host::poll(0);
        }
        if let Some(tariff) = &self.tariff {
            let number = u16::from_be_bytes([address[18], address[19]]);
            let surcharge = tariff.surcharge(number, &inputs.input.as_bytes(ctx), inputs.gas_limit);
            if surcharge > self.surcharge_left {
                self.refused_gas = Some(inputs.gas_limit);
                return Err(String::new());
            }
            self.surcharge_left -= surcharge;
        }
        self.standard.run(ctx, inputs)
    }

    fn warm_addresses(&self) -> &AddressSet {
        self.standard.warm_addresses()
    }
}

/// The gas that Osaka asks for an input. revm tells it only after a success, and a failure can take as long.
fn price(precompile: u16, input: &[u8]) -> u64 {
    let length = input.len() as u64;
    let words = length.div_ceil(32);
    match precompile {
        ECRECOVER => 3_000,
        0x02 => 60 + 12 * words,
        0x03 => 600 + 120 * words,
        0x04 => 15 + 3 * words,
        0x05 => modexp_price(input),
        0x06 => 150,
        0x07 => 6_000,
        0x08 => 45_000 + 34_000 * (length / 192),
        0x09 => input.first_chunk().filter(|_| length == 213).map_or(0, |rounds| u32::from_be_bytes(*rounds).into()),
        0x0a => 50_000,
        0x0b => 375,
        0x0c => msm_required_gas(input.len() / 160, &DISCOUNT_TABLE_G1_MSM, 12_000),
        0x0d => 600,
        0x0e => msm_required_gas(input.len() / 288, &DISCOUNT_TABLE_G2_MSM, 22_500),
        0x0f => 37_700 + 32_600 * (length / 384),
        0x10 => 5_500,
        0x11 => 23_800,
        0x100 => 6_900,
        _ => panic!("a precompile has no price"),
    }
}

/// EIP-7883. Lengths beyond the limit of EIP-7823 fail at once.
fn modexp_price(input: &[u8]) -> u64 {
    let word = |at: usize| U256::from_be_bytes(right_pad_with_offset::<32>(input, at).into_owned());
    let [base, exponent, modulus] = [0, 32, 64].map(|at| word(at).saturating_to::<u64>());
    if base.max(exponent).max(modulus) > 1_024 {
        return 0;
    }
    let head = word(96 + base as usize) >> (256 - 8 * exponent.min(32) as usize);
    modexp::osaka_gas_calc(base, exponent, modulus, &head)
}
