//! Validation of account commands: the checks that need no state.

use alloc::format;

use crate::command::{Delivery, Role, Scopes};
use crate::limits::{EMAIL_BYTES_MAX, PERSON_NAME_CHARS_MAX};
use crate::outcome::Rejection;

/// The longest password hash, in bytes.
pub const PASSWORD_HASH_BYTES_MAX: usize = 512;

/// The most records in one delivery.
pub const RECORDS_MAX: usize = 10_000;

/// The longest network address of a session, in bytes.
pub const ADDRESS_BYTES_MAX: usize = 64;

/// The longest user agent of a session, in bytes.
pub const AGENT_BYTES_MAX: usize = 160;

/// The longest name of an API key, in characters.
pub const KEY_NAME_CHARS_MAX: usize = 80;

type Check = Result<(), Rejection>;

pub fn malformed(pointer: &str, detail: &str) -> Rejection {
    Rejection::Malformed { pointer: pointer.into(), detail: detail.into() }
}

pub fn register(email_given: &str, name: &str, hash: &str) -> Check {
    email(email_given)?;
    self::name(name)?;
    password_hash(hash)
}

/// Guest accounts are created by a separate command, without a password.
pub fn not_guest(role: Role) -> Check {
    if role == Role::Guest {
        Err(malformed("/role", "must not be guest: guest accounts are created without a password"))
    } else {
        Ok(())
    }
}

/// A guest who buys at the box office may have no address.
pub fn guest(email_given: &str, name: &str) -> Check {
    if !email_given.is_empty() {
        email(email_given)?;
    }
    self::name(name)
}

pub fn name(name: &str) -> Check {
    if name.chars().count() > PERSON_NAME_CHARS_MAX {
        Err(malformed("/name", &format!("at most {PERSON_NAME_CHARS_MAX} characters")))
    } else {
        Ok(())
    }
}

pub fn email(email: &str) -> Check {
    if email.len() > EMAIL_BYTES_MAX {
        return Err(malformed("/email", &format!("at most {EMAIL_BYTES_MAX} bytes")));
    }
    let parts =
        email.rsplit_once('@').is_some_and(|(user, host)| !user.is_empty() && !host.is_empty());
    // Only ASCII letters are checked: which other characters count as upper case depends on the
    // version of the toolchain.
    let odd = |byte: u8| byte <= b' ' || byte == 0x7f || byte.is_ascii_uppercase();
    if !parts || email.bytes().any(odd) {
        return Err(malformed("/email", "must be name@host, without spaces and capital letters"));
    }
    Ok(())
}

pub fn password_hash(hash: &str) -> Check {
    let fits = hash.starts_with('$') && hash.len() <= PASSWORD_HASH_BYTES_MAX;
    if fits {
        Ok(())
    } else {
        Err(malformed("/password_hash", "must be a password hash in PHC format"))
    }
}

pub fn session(address: &str, agent: &str) -> Check {
    if address.len() > ADDRESS_BYTES_MAX || agent.len() > AGENT_BYTES_MAX {
        return Err(malformed(
            "/agent",
            &format!(
                "at most {ADDRESS_BYTES_MAX} bytes of address and {AGENT_BYTES_MAX} bytes \
                 of user agent"
            ),
        ));
    }
    Ok(())
}

pub fn key(name: &str, scopes: Scopes) -> Check {
    if name.is_empty() || name.chars().count() > KEY_NAME_CHARS_MAX {
        return Err(malformed("/name", &format!("from 1 to {KEY_NAME_CHARS_MAX} characters")));
    }
    if scopes.is_empty() { Err(malformed("/scopes", "at least one scope")) } else { Ok(()) }
}

pub fn deliver(records: &[Delivery]) -> Check {
    if records.len() <= RECORDS_MAX {
        Ok(())
    } else {
        Err(malformed("/records", &format!("at most {RECORDS_MAX} records")))
    }
}
