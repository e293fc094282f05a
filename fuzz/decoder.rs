//! Fuzzes the decoder that `FUZZ_TARGET` names. At the start, it writes the decoder's seeds to
//! `fuzz/corpus/NAME`.
#![no_main]

use std::path::Path;
use std::sync::LazyLock;
use std::{env, fs};

use boxoffice_tests::fuzz::{TARGETS, Target, seeds};

static TARGET: LazyLock<Target> = LazyLock::new(|| {
    let name = env::var("FUZZ_TARGET").unwrap_or_default();
    let target = TARGETS.into_iter().find(|target| target.name == name);
    target.unwrap_or_else(|| {
        panic!("set FUZZ_TARGET to one of {:?}", TARGETS.map(|target| target.name))
    })
});

libfuzzer_sys::fuzz_target!(init: write_corpus(), |bytes: &[u8]| {
    (TARGET.run)(bytes);
});

fn write_corpus() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus").join(TARGET.name);
    fs::create_dir_all(&folder).expect("the folder can be created");
    for (number, seed) in seeds().expect("seeds can be generated")[TARGET.name].iter().enumerate() {
        fs::write(folder.join(format!("seed-{number}")), seed).expect("a seed can be written");
    }
}
