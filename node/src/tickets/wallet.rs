//! Wallet files, in Apple's format `.pkpass`: a ZIP archive with the ticket as JSON, its images, a
//! manifest of their hashes, and the manifest's signature.

use std::collections::BTreeMap;
use std::io::Write;

use boxoffice_api::color::Color;
use boxoffice_api::zones;
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::Hex;
use boxoffice_ledger::time::Timestamp;
use boxoffice_tls::wallet::Signer;
use bytes::Bytes;
use flate2::Compression;
use flate2::write::DeflateEncoder;
use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use serde_json::{Value, json};

use super::Printed;
use crate::brand::Brand;

// The sizes that Apple asks for, in points.
const ICON_SIDE: u32 = 38;
const LOGO_WIDTH: u32 = 160;
const LOGO_HEIGHT: u32 = 50;

/// The signed file of a ticket with this `code`. `now_s` is in seconds since the Unix epoch. `None`
/// if an encoder or the signature fails.
pub fn write(
    printed: &Printed<'_>,
    code: &str,
    site: &Site,
    brand: &Brand,
    signer: &Signer,
    now_s: u64,
) -> Option<Vec<u8>> {
    let ground = brand.accent(printed.event);
    let mut files = BTreeMap::<String, Bytes>::new();
    for (scale, suffix) in [(1, ""), (2, "@2x"), (3, "@3x")] {
        files.insert(format!("icon{suffix}.png"), brand.icon_png(ICON_SIDE * scale)?);
        let logo = brand.logo_png(ground, LOGO_WIDTH * scale, LOGO_HEIGHT * scale);
        files.extend(logo.map(|logo| (format!("logo{suffix}.png"), logo)));
    }

    let mut content = content(printed, code, site, ground, signer);
    if !files.contains_key("logo.png") {
        content["logoText"] = json!(site.name);
    }
    files.insert("pass.json".into(), content.to_string().into());

    let hash = |bytes: &[u8]| Hex(digest(&SHA1_FOR_LEGACY_USE_ONLY, bytes).as_ref()).to_string();
    let hashes: BTreeMap<_, _> = files.iter().map(|(name, bytes)| (name, hash(bytes))).collect();
    let manifest = serde_json::to_vec(&hashes).ok()?;
    files.insert("signature".into(), signer.sign(&manifest, now_s)?.into());
    files.insert("manifest.json".into(), manifest.into());
    zip(&files, now_s).ok()
}

/// It has no `expirationDate`, because the tickets of a postponed event stay valid.
fn content(
    printed: &Printed<'_>,
    code: &str,
    site: &Site,
    ground: Color,
    signer: &Signer,
) -> Value {
    let rgb = |Color([red, green, blue]): Color| format!("rgb({red}, {green}, {blue})");
    let event = printed.event;
    let mut content = json!({
        "formatVersion": 1,
        "passTypeIdentifier": signer.pass_type,
        "teamIdentifier": signer.team,
        "serialNumber": printed.ticket.id.to_string(),
        "groupingIdentifier": event.id.to_string(),
        "organizationName": site.name,
        "description": event.name,
        "backgroundColor": rgb(ground),
        "foregroundColor": rgb(ground.ink()),
        "labelColor": rgb(ground.ink()),
        "barcodes": [
            {"format": "PKBarcodeFormatQR", "message": code, "messageEncoding": "iso-8859-1"},
        ],
        "semantics": {"eventName": event.name, "venueName": printed.venue.name},
        "eventTicket": fields(printed, site),
    });
    add_dates(&mut content, event, &printed.venue.time_zone);
    content
}

/// iPhones file a ticket under expired passes soon after its `relevantDate` or its end. So one for
/// several days has no `relevantDate`, and does not end while its doors are open.
fn add_dates(content: &mut Value, event: &Event, zone: &str) {
    if event.is_undated {
        return;
    }
    let date = |at: Timestamp| {
        Value::from(zones::local(at, zone).strftime("%Y-%m-%dT%H:%M:%S%:z").to_string())
    };
    let mut end = event.ends_at();
    if event.has_several_entry_days() {
        end = end.max(event.chosen_doors_close());
    } else {
        content["relevantDate"] = date(event.starts_at);
    }
    content["semantics"]["eventStartDate"] = date(event.starts_at);
    if let Some(end) = end {
        content["semantics"]["eventEndDate"] = date(end);
    }
}

/// What people read. Phones cut long texts on the front, so the back repeats them.
fn fields(printed: &Printed<'_>, site: &Site) -> Value {
    let Printed { texts, ticket, event, venue, .. } = *printed;
    // Each field has a unique key, the id of its label, and its value.
    let list = |fields: &[(&str, &str, &str)]| -> Vec<Value> {
        let shown = fields.iter().filter(|(_, _, value)| !value.is_empty());
        shown
            .map(|(key, id, value)| json!({"key": key, "label": texts.get(id), "value": value}))
            .collect()
    };
    let starts = printed.starts();
    let address = venue.address.as_deref().unwrap_or(&venue.city);
    let section_label = if ticket.seat.is_some() { "ticket-section" } else { "ticket-area" };
    let (gate_label, gates) = printed.entrance().unwrap_or_default();
    let header =
        list(&[("type", "wallet-type", ticket.type_name(&event.terms).unwrap_or_default())]);
    let secondary =
        list(&[("date", "wallet-date", starts.as_str()), ("gate", gate_label, gates.as_str())]);
    let auxiliary = list(&[
        ("section", section_label, texts.section(&ticket.section).as_str()),
        ("row", "ticket-row", ticket.row.as_str()),
        ("seat", "ticket-seat", ticket.seat_name.as_str()),
        ("name", "wallet-name", printed.name.unwrap_or_default()),
    ]);
    let receipt = printed.receipt.map(|receipt| receipt.to_string()).unwrap_or_default();
    let back = list(&[
        ("details", "wallet-event", format!("{}\n{starts}", event.name).as_str()),
        ("venue", "wallet-venue", format!("{}\n{address}", venue.name).trim_end()),
        ("ticket", "wallet-ticket", format!("{}\n{}", printed.place(), ticket.id).as_str()),
        ("receipt", "wallet-receipt", receipt.as_str()),
        ("gates", gate_label, gates.as_str()),
        ("bundle", "wallet-bundle", printed.bundle.unwrap_or_default()),
        ("changes", "wallet-changes", texts.get("wallet-changes.text").as_str()),
        ("seller", "wallet-seller", texts.seller_lines(site).join("\n").as_str()),
    ]);
    json!({
        "headerFields": header,
        "primaryFields": [{"key": "event", "label": venue.name, "value": event.name}],
        "secondaryFields": secondary,
        "auxiliaryFields": auxiliary,
        "backFields": back,
    })
}

/// Deflates every entry, because Java refuses stored ones that have a data descriptor.
fn zip(files: &BTreeMap<String, Bytes>, now_s: u64) -> anyhow::Result<Vec<u8>> {
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for (name, bytes) in files {
        let (mut entry, config) = archive
            .new_file(name.as_str())
            .compression_method(CompressionMethod::DEFLATE)
            .last_modified(UtcDateTime::from_unix(now_s.try_into()?))
            .start()?;
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
        writer.write_all(bytes)?;
        let (encoder, descriptor) = writer.finish()?;
        encoder.finish()?;
        entry.finish(descriptor)?;
    }
    Ok(archive.finish()?)
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::time::Millis;

    use super::*;
    use crate::tickets::tests::child_ticket;

    #[test]
    fn a_ticket_for_several_days_lasts_to_its_last_day() {
        let start = Some("2027-07-01T19:30:00+00:00");
        let fourth_day = Some("2027-07-04T19:30:00+00:00");
        // The duration and the time until the doors close are in hours.
        for (duration, doors, relevant, end) in [
            (None, None, start, None),
            (Some(8), None, start, Some("2027-07-02T03:30:00+00:00")),
            (Some(72), None, None, fourth_day),
            (None, Some(72), None, fourth_day),
            (Some(2), Some(72), None, fourth_day),
        ] {
            let hours = |count: u64| Millis::from_mins(60 * count);
            let (_, mut event) = child_ticket();
            event.set_duration(duration.map(hours));
            event.terms.entry.doors_after = doors.map(hours);
            let mut content = json!({});
            add_dates(&mut content, &event, "UTC");
            let dates = [&content["relevantDate"], &content["semantics"]["eventEndDate"]];
            assert_eq!(dates.map(Value::as_str), [relevant, end], "{duration:?}, {doors:?}");
        }
    }
}
