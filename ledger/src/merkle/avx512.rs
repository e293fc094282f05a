//! SHA-256 (FIPS 180-4) of sixteen short messages at once, one in each lane of AVX-512. Every replica hashes three blocks for each person
//! who joins a queue. A node hashes the whole list again after each start. Without this, the hashes are a tenth of a join's CPU time
//! on processors that have no SHA instructions.
//!
//! All input is public, and the tests compare the results with those of `ring`.
#![allow(unsafe_code)] // Only unsafe code can call a function that needs optional instructions.

use core::arch::x86_64::{
    __m512i, _mm512_add_epi32 as add, _mm512_ror_epi32 as rotate, _mm512_set1_epi32 as splat, _mm512_srli_epi32 as shift,
    _mm512_ternarylogic_epi32 as logic,
};
use core::mem::transmute;

use super::Hash;

/// Messages that are hashed at once.
const LANES: usize = 16;

/// The same word of each message.
type Words = [u32; LANES];

/// Truth tables for `logic`.
const XOR: i32 = 0x96;
const CHOOSE: i32 = 0xca;
const MAJORITY: i32 = 0xe8;

const INITIAL: [u32; 8] = [0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19];
const ROUNDS: [u32; 64] = [
    0x428a_2f98,
    0x7137_4491,
    0xb5c0_fbcf,
    0xe9b5_dba5,
    0x3956_c25b,
    0x59f1_11f1,
    0x923f_82a4,
    0xab1c_5ed5,
    0xd807_aa98,
    0x1283_5b01,
    0x2431_85be,
    0x550c_7dc3,
    0x72be_5d74,
    0x80de_b1fe,
    0x9bdc_06a7,
    0xc19b_f174,
    0xe49b_69c1,
    0xefbe_4786,
    0x0fc1_9dc6,
    0x240c_a1cc,
    0x2de9_2c6f,
    0x4a74_84aa,
    0x5cb0_a9dc,
    0x76f9_88da,
    0x983e_5152,
    0xa831_c66d,
    0xb003_27c8,
    0xbf59_7fc7,
    0xc6e0_0bf3,
    0xd5a7_9147,
    0x06ca_6351,
    0x1429_2967,
    0x27b7_0a85,
    0x2e1b_2138,
    0x4d2c_6dfc,
    0x5338_0d13,
    0x650a_7354,
    0x766a_0abb,
    0x81c2_c92e,
    0x9272_2c85,
    0xa2bf_e8a1,
    0xa81a_664b,
    0xc24b_8b70,
    0xc76c_51a3,
    0xd192_e819,
    0xd699_0624,
    0xf40e_3585,
    0x106a_a070,
    0x19a4_c116,
    0x1e37_6c08,
    0x2748_774c,
    0x34b0_bcb5,
    0x391c_0cb3,
    0x4ed8_aa4a,
    0x5b9c_ca4f,
    0x682e_6ff3,
    0x748f_82ee,
    0x78a5_636f,
    0x84c8_7814,
    0x8cc7_0208,
    0x90be_fffa,
    0xa450_6ceb,
    0xbef9_a3f7,
    0xc671_78f2,
];

cpufeatures::new!(avx512f, "avx512f");

/// The hash of each message, with `prefix` before it. `None` if the processor lacks AVX-512.
pub fn hash_lanes<const BYTES: usize>(prefix: u8, messages: &[[u8; BYTES]; LANES]) -> Option<[Hash; LANES]> {
    const { assert!(BYTES + 10 <= 128, "the message and its padding fit into two blocks") };
    if !avx512f::get() {
        return None;
    }
    let length = (BYTES + 10).next_multiple_of(64);
    let (mut padded, mut words) = ([0; 128], [[0; LANES]; 32]);
    (padded[0], padded[1 + BYTES]) = (prefix, 0x80);
    padded[length - 8..length].copy_from_slice(&(8 * (1 + BYTES) as u64).to_be_bytes());
    for (lane, message) in messages.iter().enumerate() {
        padded[1..=BYTES].copy_from_slice(message);
        for (word, bytes) in words.iter_mut().zip(padded[..length].as_chunks().0) {
            word[lane] = u32::from_be_bytes(*bytes);
        }
    }
    let mut state = INITIAL.map(|word| [word; LANES]);
    for block in words[..length / 4].as_chunks().0 {
        // SAFETY: the processor has AVX-512F. `Words` and `__m512i` have the same size, and all bit patterns are valid for both.
        state = unsafe {
            let (state, block) = (transmute::<[Words; 8], [__m512i; 8]>(state), transmute::<[Words; 16], [__m512i; 16]>(*block));
            transmute::<[__m512i; 8], [Words; 8]>(compress(state, block))
        };
    }
    let mut hashes = [Hash::default(); LANES];
    for (lane, hash) in hashes.iter_mut().enumerate() {
        for (bytes, word) in hash.0.as_chunks_mut().0.iter_mut().zip(&state) {
            *bytes = word[lane].to_be_bytes();
        }
    }
    Some(hashes)
}

/// The compression function, with the names of section 6.2.2. `w` has the last sixteen words of the message schedule.
#[target_feature(enable = "avx512f")]
fn compress(mut state: [__m512i; 8], mut w: [__m512i; 16]) -> [__m512i; 8] {
    let [mut a, mut b, mut c, mut d, mut e, mut f, mut g, mut h] = state;
    for (t, k) in ROUNDS.into_iter().enumerate() {
        if t >= 16 {
            let (x, y) = (w[(t - 15) % 16], w[(t - 2) % 16]);
            let s0 = logic::<XOR>(rotate::<7>(x), rotate::<18>(x), shift::<3>(x));
            let s1 = logic::<XOR>(rotate::<17>(y), rotate::<19>(y), shift::<10>(y));
            w[t % 16] = add(add(w[t % 16], w[(t - 7) % 16]), add(s0, s1));
        }
        let s0 = logic::<XOR>(rotate::<2>(a), rotate::<13>(a), rotate::<22>(a));
        let s1 = logic::<XOR>(rotate::<6>(e), rotate::<11>(e), rotate::<25>(e));
        let t1 = add(add(h, add(splat(k.cast_signed()), w[t % 16])), add(s1, logic::<CHOOSE>(e, f, g)));
        let t2 = add(s0, logic::<MAJORITY>(a, b, c));
        (a, b, c, d, e, f, g, h) = (add(t1, t2), a, b, c, add(d, t1), e, f, g);
    }
    for (word, new) in state.iter_mut().zip([a, b, c, d, e, f, g, h]) {
        *word = add(*word, new);
    }
    state
}
