//! The `boxoffice` binary for tests: the same program, but the environment can switch on its [hooks](boxoffice_tests::hooks).

use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    if let Err(error) = boxoffice_tests::hooks::enable() {
        eprintln!("error: {error}");
        return ExitCode::FAILURE;
    }
    boxoffice::main()
}
