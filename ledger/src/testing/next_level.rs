//! A feature level above the newest of this version, for the test of a rolling upgrade: a new
//! command, a new field of an existing command, and a changed rule. It exists only in builds with
//! debug assertions. A process behaves like an old build until it calls [`enable`], which only a
//! test program does, and like a newer build afterwards.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;
use core::sync::atomic::{AtomicBool, Ordering};

use minicbor::{CborLen, Decode, Decoder, Encode, Encoder};

use crate::codec::{
    self,
    audited::{AUDITED, FIELDS_BEFORE},
};
use crate::command::{Audited, BlockAction, SeatCommand};
use crate::ids::EventId;
use crate::level::{HISTORY, Level};
use crate::model::plan::SeatIndex;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::Transaction;

/// The feature level that adds all of this.
pub const LEVEL: Level = Level(HISTORY.len() as u32 + 1);

static IS_ENABLED: AtomicBool = AtomicBool::new(false);

/// Makes this process behave like a newer build. Must be called first.
pub fn enable() {
    IS_ENABLED.store(true, Ordering::Relaxed);
}

fn is_enabled() -> bool {
    IS_ENABLED.load(Ordering::Relaxed)
}

/// The levels after [`HISTORY`].
pub(crate) fn history() -> &'static [&'static str] {
    if is_enabled() { &["0.2.0"] } else { &[] }
}

/// Commands of an event group that need this level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// A new command: block one seat.
    BlockSeat { event: EventId, seat: SeatIndex },
    /// [`SeatCommand::Block`] with a new field.
    BlockAlso {
        /// The command without the new field.
        block: Box<SeatCommand>,
        /// The new field: one more seat to block.
        also: SeatIndex,
    },
}

/// The reasons for blocking seats that turn the request into a [`Next`] command.
pub const REASONS: [&str; 2] = ["next command", "next field"];

/// Turns a command to block seats into a [`Next`] command if its reason is one of [`REASONS`].
pub fn upgrade_command(command: SeatCommand) -> SeatCommand {
    let SeatCommand::Block { event, seats, reason, .. } = &command else { return command };
    if !is_enabled() {
        return command;
    }
    let event = *event;
    let seat = seats.first().copied().unwrap_or(SeatIndex(0));
    match REASONS.iter().position(|known| known == reason) {
        Some(0) => SeatCommand::Next(Next::BlockSeat { event, seat }),
        Some(_) => SeatCommand::Next(Next::BlockAlso {
            block: Box::new(command),
            also: SeatIndex(seat.0 + 1),
        }),
        None => command,
    }
}

/// The changed rule: every buyer may have one ticket more than the event's limit.
pub(crate) fn per_user_limit(level: Level, limit: u32) -> u32 {
    if level >= LEVEL && limit > 0 { limit + 1 } else { limit }
}

impl Next {
    pub(crate) fn event(&self) -> Option<EventId> {
        match self {
            Self::BlockSeat { event, .. } => Some(*event),
            Self::BlockAlso { block, .. } => crate::seats::event_of(block),
        }
    }

    pub(crate) fn run(&self, tx: &mut Transaction<'_>) -> Result<SeatOutcome, Rejection> {
        let seats = match self {
            Self::BlockSeat { seat, .. } => vec![*seat],
            Self::BlockAlso { block, also } => match &**block {
                SeatCommand::Block { seats, .. } => seats.iter().copied().chain([*also]).collect(),
                _ => Vec::new(),
            },
        };
        tx.block(&seats, BlockAction::Block)
    }
}

impl<C> Encode<C> for Next {
    fn encode<W: minicbor::encode::Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), minicbor::encode::Error<W::Error>> {
        match self {
            Self::BlockSeat { event, seat } => (*event, *seat).encode(encoder, context),
            // [`encode`] writes this variant.
            Self::BlockAlso { .. } => encoder.null()?.ok(),
        }
    }
}

impl<'b, C> Decode<'b, C> for Next {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, minicbor::decode::Error> {
        if !is_enabled() {
            return Err(minicbor::decode::Error::unknown_variant(NUMBER));
        }
        <(EventId, SeatIndex)>::decode(decoder, context)
            .map(|(event, seat)| Self::BlockSeat { event, seat })
    }
}

impl<C> CborLen<C> for Next {
    fn cbor_len(&self, context: &mut C) -> usize {
        match self {
            Self::BlockSeat { event, seat } => (*event, *seat).cbor_len(context),
            Self::BlockAlso { .. } => 1,
        }
    }
}

/// The variant number of [`SeatCommand::Next`].
const NUMBER: i64 = 100;

/// Replaces a command, or the command inside an audited one.
fn replace(
    command: &SeatCommand,
    with: impl FnOnce(&SeatCommand) -> Option<SeatCommand>,
) -> Option<SeatCommand> {
    let SeatCommand::Audited(asked) = command else { return with(command) };
    let inner = Box::new(with(&asked.command)?);
    Some(SeatCommand::Audited(Audited {
        command: inner,
        address: asked.address.clone(),
        actor: asked.actor,
        version: asked.version,
    }))
}

/// The offset of the command, or of the command inside an audited one, after the version byte. The
/// byte there holds the number of fields.
fn start(bytes: &[u8]) -> Option<usize> {
    let mut decoder = Decoder::new(bytes.get(1..)?);
    decoder.array().ok()?;
    if decoder.i64().ok()? != AUDITED {
        return Some(1);
    }
    decoder.array().ok()?;
    for _ in 0..FIELDS_BEFORE {
        decoder.skip().ok()?;
    }
    Some(1 + decoder.position())
}

pub(crate) fn encode(command: &SeatCommand) -> Vec<u8> {
    let mut added = None;
    let old = replace(command, |command| match command {
        SeatCommand::Next(Next::BlockAlso { block, also }) => {
            added = Some(*also);
            Some((**block).clone())
        }
        _ => None,
    });
    let mut bytes = codec::encode(old.as_ref().unwrap_or(command));
    if let Some((also, start)) = added.zip(start(&bytes)) {
        bytes[start] += 1;
        codec::write_record(&also, &mut bytes);
    }
    bytes
}

/// Decodes a command with a field of this level; `None` for any other command, and in an old build.
pub(crate) fn decode(bytes: &[u8]) -> Option<SeatCommand> {
    if is_enabled() { decode_new(bytes) } else { None }
}

fn decode_new(bytes: &[u8]) -> Option<SeatCommand> {
    let start = start(bytes)?;
    let mut decoder = Decoder::new(&bytes[start..]);
    for _ in 1..decoder.array().ok()?? {
        decoder.skip().ok()?;
    }
    let mut old = bytes[..start + decoder.position()].to_vec();
    old[start] -= 1;
    let also = decoder.decode().ok()?;
    replace(&codec::decode(&old).ok()?, |command| {
        let block =
            matches!(command, SeatCommand::Block { .. }).then(|| Box::new(command.clone()))?;
        Some(SeatCommand::Next(Next::BlockAlso { block, also }))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::UserId;

    #[test]
    fn a_new_field_is_read_by_new_builds_only() {
        let block = SeatCommand::Block {
            request: crate::ids::Request { id: crate::ids::RequestId(1), fingerprint: 2 },
            event: EventId(3),
            seats: vec![SeatIndex(4)],
            action: BlockAction::Block,
            reason: "next field".into(),
        };
        let plain =
            SeatCommand::Next(Next::BlockAlso { block: Box::new(block), also: SeatIndex(5) });
        let audited = Audited {
            actor: UserId(6),
            address: "192.0.2.1".into(),
            version: None,
            command: Box::new(plain.clone()),
        };
        let commands = [plain, SeatCommand::Audited(audited)];
        let encoded = commands.each_ref().map(encode);
        assert!(encoded.iter().all(|bytes| matches!(
            codec::decode::<SeatCommand>(bytes),
            Err(codec::CodecError::Unknown(_))
        )));
        assert_eq!(encoded.each_ref().map(|bytes| decode_new(bytes)), commands.map(Some));
    }
}
