//! Computes a·G + b·P on secp256k1 with the field arithmetic of k256. The crate's own multiplication protects secret
//! scalars, and so takes twice as long. All inputs here are public, so the time may depend on them.
//!
//! The algorithms are in Hankerson, Menezes and Vanstone, "Guide to Elliptic Curve Cryptography", sections 3.2 to 3.5.
//! k256 reduces lazily: a sum adds the magnitudes of its terms, `negate(m)` turns a magnitude of at most m into m + 1, and
//! a product takes magnitudes up to 8 and has magnitude 1.
use k256::FieldElement as Field;
use revm::primitives::{U256, ruint::aliases::U512, uint};
use std::sync::LazyLock;

pub const ORDER: U256 = uint!(0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141_U256);
const PRIME: U256 = uint!(0xfffffffffffffffffffffffffffffffffffffffffffffffffffffffefffffc2f_U256);
/// The generator's y is even.
const GENERATOR_X: U256 = uint!(0x79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798_U256);
/// λ·(x, y) = (β·x, y) for every point.
const LAMBDA: U256 = uint!(0x5363ad4cc05c30e0a5261c028812645a122e22ea20816678df02967c1b23bd72_U256);
const BETA: U256 = uint!(0x7ae96a2b657c07106e64479eac3434e99cf0497512f58995c1396c28719501ee_U256);

/// A width of w needs a table of 2^(w − 2) points. The generator's table is computed only once, so it can be larger.
const POINT_WIDTH: usize = 5;
const GENERATOR_WIDTH: usize = 12;

static GENERATOR_TABLE: LazyLock<Vec<Point>> = LazyLock::new(|| {
    let generator = Point::with_x(GENERATOR_X, false).expect("the generator is not on the curve");
    let (table, z) = odd_multiples(generator, GENERATOR_WIDTH);
    let inverse = invert(z);
    table.iter().map(|point| point.scaled(inverse)).collect()
});

/// Affine coordinates, with magnitudes up to 5.
#[derive(Clone, Copy)]
pub struct Point {
    x: Field,
    y: Field,
}

/// The point (x / z², y / z³), with magnitudes up to 5. `None` stands for the point at infinity.
#[derive(Clone, Copy)]
struct Jacobian {
    x: Field,
    y: Field,
    z: Field,
}

/// Returns `None` for the point at infinity. Both scalars are below the order.
pub fn combine(a: U256, b: U256, point: Point) -> Option<Point> {
    // The sum is computed on the curve that is scaled by z, where the table's points are affine.
    let (table, z) = odd_multiples(point, POINT_WIDTH);
    let (beta, zz) = (field(BETA), z.square());
    let (generators, zzz, beta_zz) = (&*GENERATOR_TABLE, zz * z, beta * zz);
    let ([a1, a2], [b1, b2]) = (split(a), split(b));
    let terms: [(_, &dyn Fn(usize) -> Point); 4] = [
        (digits(a1, GENERATOR_WIDTH), &|at| Point { x: generators[at].x * zz, y: generators[at].y * zzz }),
        (digits(a2, GENERATOR_WIDTH), &|at| Point { x: generators[at].x * beta_zz, y: generators[at].y * zzz }),
        (digits(b1, POINT_WIDTH), &|at| table[at]),
        (digits(b2, POINT_WIDTH), &|at| Point { x: table[at].x * beta, y: table[at].y }),
    ];
    let mut sum: Option<Jacobian> = None;
    for place in (0..DIGITS).rev() {
        if let Some(sum) = &mut sum {
            sum.double();
        }
        for (digits, multiple) in terms.iter().filter(|(digits, _)| digits[place] != 0) {
            let mut term = multiple(usize::from(digits[place].unsigned_abs() / 2));
            if digits[place] < 0 {
                term.y = term.y.negate(1);
            }
            add(&mut sum, &term);
        }
    }
    sum.map(|sum| Point { x: sum.x, y: sum.y }.scaled(invert(sum.z * z)))
}

impl Point {
    /// Returns `None` if no point has this x, which is below the prime.
    pub fn with_x(x: U256, is_odd: bool) -> Option<Self> {
        let x = field(x);
        let y = (x.square() * x + Field::from_u64(7)).sqrt().into_option()?.normalize();
        Some(Self { x, y: if bool::from(y.is_odd()) == is_odd { y } else { y.negate(1) } })
    }

    pub fn to_bytes(self) -> Vec<u8> {
        [self.x.to_bytes(), self.y.to_bytes()].concat()
    }

    /// Maps the point to the curve y² = x³ + 7·z⁶. The formulas below hold there too, because they do not use the 7.
    fn scaled(&self, z: Field) -> Self {
        let zz = z.square();
        Self { x: self.x * zz, y: self.y * (zz * z) }
    }
}

impl Jacobian {
    fn of(&Point { x, y }: &Point) -> Self {
        Self { x, y, z: Field::ONE }
    }

    /// The group's order is odd, so the result is never the point at infinity.
    fn double(&mut self) {
        let slope = self.x.square().mul_single(3);
        let yy2 = self.y.square().double();
        let xyy4 = self.x * yy2.double();
        self.z = (self.y * self.z).double();
        self.x = slope.square() + xyy4.double().negate(2);
        self.y = slope * (xyy4 + self.x.negate(4)) + yy2.square().double().negate(2);
    }
}

fn add(sum: &mut Option<Jacobian>, term: &Point) {
    let Some(own) = sum else { return *sum = Some(Jacobian::of(term)) };
    let term = term.scaled(own.z);
    let (dx, dy) = (term.x + own.x.negate(5), term.y + own.y.negate(5));
    if dx.normalizes_to_zero().into() {
        return if dy.normalizes_to_zero().into() { own.double() } else { *sum = None };
    }
    let dx2 = dx.square();
    let (dx3, x_dx2) = (dx2 * dx, own.x * dx2);
    own.x = dy.square() + (dx3 + x_dx2.double()).negate(3);
    own.y = dy * (x_dx2 + own.x.negate(5)) + (own.y * dx3).negate(1);
    own.z *= dx;
}

/// Returns P, 3·P, 5·P and so on, scaled by one z, and that z. A common z saves the inversion that z = 1 would take.
fn odd_multiples(point: Point, width: usize) -> (Vec<Point>, Field) {
    let mut twice = Jacobian::of(&point);
    twice.double();
    let mut sum = Some(Jacobian::of(&point.scaled(twice.z)));
    // Each multiple is scaled by the z of all others: first of the earlier ones, then of the later ones.
    let (mut multiples, mut earlier, mut later) = (Vec::with_capacity(1 << (width - 2)), Field::ONE, Field::ONE);
    for _ in 0..1 << (width - 2) {
        let multiple = sum.expect("a small multiple is the point at infinity");
        multiples.push((multiple, earlier));
        earlier *= multiple.z;
        add(&mut sum, &Point { x: twice.x, y: twice.y });
    }
    let mut table = Vec::with_capacity(multiples.len());
    for &(Jacobian { x, y, z }, earlier) in multiples.iter().rev() {
        table.push(Point { x, y }.scaled(earlier * later));
        later *= z;
    }
    table.reverse();
    (table, later * twice.z)
}

/// Returns k1 and k2 with k = k1 + λ·k2 modulo the order. The constants only make both short: about 128 bits and a sign.
fn split(k: U256) -> [U256; 2] {
    // The basis has the vectors (·, −MINUS_B1) and (·, B2). The other two are 2^384·B2 and 2^384·MINUS_B1 over the order.
    const MINUS_B1: U256 = uint!(0xe4437ed6010e88286f547fa90abfe4c3_U256);
    const B2: U256 = uint!(0x3086d221a7d46bcde86c90e49284eb15_U256);
    const G1: U256 = uint!(0x3086d221a7d46bcde86c90e49284eb153daa8a1471e8ca7fe893209a45dbb031_U256);
    const G2: U256 = uint!(0xe4437ed6010e88286f547fa90abfe4c4221208ac9df506c61571b4ae8ac47f71_U256);
    let quotient = |g: U256| {
        let product: U512 = k.widening_mul(g);
        U256::from(product >> 384)
    };
    let k2 = (quotient(G1) * MINUS_B1).add_mod(ORDER - quotient(G2) * B2, ORDER);
    [k.add_mod(ORDER - k2.mul_mod(LAMBDA, ORDER), ORDER), k2]
}

/// Enough for any scalar, so that the result does not depend on how short `split` makes them.
const DIGITS: usize = 256;

/// The non-adjacent form of this width, lowest digit first. A scalar above half the order counts as negative.
fn digits(k: U256, width: usize) -> [i16; DIGITS] {
    let (mut rest, sign) = if k > ORDER >> 1 { (ORDER - k, -1) } else { (k, 1) };
    let (mut digits, mut place) = ([0; DIGITS], 0);
    while !rest.is_zero() {
        let zeros = rest.trailing_zeros();
        (rest, place) = (rest >> zeros, place + zeros);
        // The lowest bits, read as a signed number.
        let digit = (rest.as_limbs()[0] as i16) << (16 - width) >> (16 - width);
        digits[place] = sign * digit;
        (rest, place) = ((rest >> width) + U256::from(digit < 0), place + width);
    }
    digits
}

fn field(value: U256) -> Field {
    Field::from_bytes(&value.to_be_bytes::<32>().into()).expect("a coordinate is not below the prime")
}

/// Euclid's algorithm takes a fraction of the time of k256's exponentiation.
fn invert(z: Field) -> Field {
    field(U256::from_be_slice(&z.to_bytes()).inv_mod(PRIME).expect("z is zero"))
}
