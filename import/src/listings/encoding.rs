//! Decodes a text file in the encodings that spreadsheets save: UTF-8, UTF-16 and Windows-1252.

/// The characters of Windows-1252 from 0x80 to 0x9F. All other bytes are their own code points.
const WINDOWS_1252: &str = "€\u{fffd}‚ƒ„…†‡ˆ‰Š‹Œ\u{fffd}Ž\u{fffd}\u{fffd}‘’“”•–—˜™š›œ\u{fffd}žŸ";

/// The text of a file, without a byte order mark, and with `\n` for every line break. What is
/// neither UTF-8 nor UTF-16 is Windows-1252.
pub fn decode(bytes: &[u8], warnings: &mut Vec<String>) -> String {
    let text = match bytes {
        [0xFF, 0xFE, ..] | [_, 0, ..] => utf16(bytes, u16::from_le_bytes),
        [0xFE, 0xFF, ..] | [0, ..] => utf16(bytes, u16::from_be_bytes),
        [0xEF, 0xBB, 0xBF, ..] => String::from_utf8_lossy(bytes).into_owned(),
        _ => String::from_utf8(bytes.to_vec()).unwrap_or_else(|_| {
            warnings.push(
                "the file is not UTF-8, and was read as Windows-1252: if names look wrong, save \
                 it as UTF-8"
                    .to_owned(),
            );
            bytes.iter().copied().map(windows_1252).collect()
        }),
    };
    if text.contains(char::REPLACEMENT_CHARACTER) {
        warnings.push(
            "some characters of the file cannot be read: check the names, and save it as UTF-8"
                .to_owned(),
        );
    }
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n")
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> String {
    String::from_utf16_lossy(&bytes.as_chunks().0.iter().copied().map(unit).collect::<Vec<u16>>())
}

fn windows_1252(byte: u8) -> char {
    let special =
        (0x80..0xA0).contains(&byte).then(|| WINDOWS_1252.chars().nth(usize::from(byte - 0x80)));
    special.flatten().unwrap_or(char::from(byte))
}
