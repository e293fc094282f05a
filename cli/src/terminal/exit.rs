//! Exit codes of commands, and the mapping from errors to them.

use std::process::ExitCode;

use boxoffice_api::client::ClientError;
use boxoffice_node::process::stderr;

/// Printed at the end of `boxoffice --help`.
pub const EXIT_CODES: &str = "\
Exit codes:
  0    success
  1    failed
  2    invalid arguments
  3    not found
  4    conflict, such as a seat that is taken or a hold that has expired
  5    not permitted
  6    unavailable or no quorum: this attempt was not executed
  7    outcome unknown: the command may have been executed, retry with the same key
  8    a check found a violation
  9    a check found no violation, but could not check everything
  130  interrupted";

const FAILED: u8 = 1;
const NOT_FOUND: u8 = 3;
/// The command conflicts with the state of the cluster.
pub const CONFLICT: u8 = 4;
const NOT_PERMITTED: u8 = 5;
/// The command was not executed.
pub const UNAVAILABLE: u8 = 6;
/// The command may have been executed.
pub const OUTCOME_UNKNOWN: u8 = 7;
/// A check found a violation.
pub const VIOLATION: u8 = 8;
/// A check found no violation, but could not check everything.
pub const INCOMPLETE: u8 = 9;

/// Ends the process with exit code 1 when standard output cannot be written, as in
/// `boxoffice openapi | head`. `println!` would panic. The default action of SIGPIPE is no
/// alternative, because a closed socket would end the process, too.
pub fn on_failed_output() {
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        let Some(error) = panic
            .payload_as_str()
            .and_then(|text| text.strip_prefix("failed printing to stdout: "))
        else {
            return usual(panic);
        };
        if !error.starts_with("Broken pipe") {
            eprintln!("error: cannot write the output: {error}");
        }
        std::process::exit(1);
    }));
}

/// Prints the error of a command, if there is one, and returns the exit code. A server does not
/// wait long for its last lines to be read.
pub fn report(result: anyhow::Result<ExitCode>, is_server: bool) -> ExitCode {
    let text = result.as_ref().err().map(|error| {
        error.chain().map(ToString::to_string).collect::<Vec<_>>().join("\n  caused by: ")
    });
    match text {
        Some(text) if is_server => stderr::print(&format!("error: {text}")),
        Some(text) => eprintln!("error: {text}"),
        None => {}
    }
    if let Some(ClientError::Refused { code, .. }) = result.as_ref().err().and_then(client_error)
        && code == "step_up_required"
    {
        eprintln!(
            "hint: get a new token with `boxoffice user login --code CODE`, and try again. In a \
             script, use an API key or `boxoffice token`"
        );
    }
    if is_server {
        stderr::flush();
    }
    result.unwrap_or_else(|error| of(&error))
}

/// The exit code of a failed command.
fn of(error: &anyhow::Error) -> ExitCode {
    let Some(error) = client_error(error) else {
        return ExitCode::FAILURE;
    };
    ExitCode::from(match error {
        ClientError::Refused { status, .. } => of_status(*status),
        ClientError::Unavailable(_) => UNAVAILABLE,
        ClientError::Unknown => OUTCOME_UNKNOWN,
        ClientError::Response(_) => FAILED,
    })
}

fn client_error(error: &anyhow::Error) -> Option<&ClientError> {
    error.chain().find_map(|cause| cause.downcast_ref::<ClientError>())
}

fn of_status(status: u16) -> u8 {
    match status {
        404 => NOT_FOUND,
        402 | 409 | 410 | 412 => CONFLICT,
        401 | 403 => NOT_PERMITTED,
        429 | 503 => UNAVAILABLE,
        504 => OUTCOME_UNKNOWN,
        _ => FAILED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_have_the_codes_that_the_help_promises() {
        assert_eq!([404, 409, 410, 403, 503, 504, 422].map(of_status), [3, 4, 4, 5, 6, 7, 1]);
    }
}
