//! The files of the shop: scripts, styles, fonts and texts. They are embedded in the binary, and
//! served under `/static/{build}/`.
//!
//! The build is a hash of all files, so browsers can cache them permanently. During an upgrade, a
//! node may be asked for a file of another build. It sends its own, and forbids caching it. A debug
//! build reads the files from disk, and follows changes within a second.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use axum::http::{HeaderValue, header};
use axum::response::Response;
use jiff::Timestamp;
use parking_lot::Mutex;
use serde_json::json;

use super::Folder;
use super::page_cache::Key;
use crate::backend::BrandView;
use crate::endpoint::response::with_media_type;
use crate::http::headers;

/// The service worker. It is served at the root, because it controls only the pages below its own
/// path.
const WORKER: &str = "sw.js";
/// The script that lists events on other websites. It is served at the root, so that its URL is the
/// same in every build.
const PROGRAMME: &str = "programme.js";
/// How often a debug build looks for changed files.
const DEBUG_TTL: Duration = Duration::from_secs(1);

/// Pages get the rules of time zones from 2025 to 2049.
const ZONE_YEARS: [Timestamp; 2] =
    [Timestamp::constant(1_735_689_600, 0), Timestamp::constant(2_524_608_000, 0)];
static ZONES: LazyLock<String> = LazyLock::new(zones_module);

/// The URLs of the files that the waiting page loads in English, for load generators.
pub fn waiting_page_files() -> Vec<String> {
    let assets = Assets::current();
    let mut urls = assets.modules(&["wait/wait.js"]);
    urls.extend(["wait/wait.css", "texts/en/wait.ftl"].map(|path| assets.url(path)));
    urls
}

/// All files of this binary.
pub struct Assets {
    build: String,
    files: BTreeMap<String, Asset>,
}

/// The files that were read last, with what is needed to notice a change.
struct Cached {
    assets: Arc<Assets>,
    modified: Vec<Timestamp>,
    checked_at: Instant,
}

impl Cached {
    fn read() -> Self {
        let modified = modification_times();
        Self { assets: Arc::new(Assets::read()), modified, checked_at: Instant::now() }
    }

    fn is_stale(&mut self) -> bool {
        if !cfg!(debug_assertions) || self.checked_at.elapsed() < DEBUG_TTL {
            return false;
        }
        self.checked_at = Instant::now();
        modification_times() != self.modified
    }
}

/// When each file was last changed on disk. Empty if the files are embedded.
fn modification_times() -> Vec<Timestamp> {
    if !cfg!(debug_assertions) {
        return Vec::new();
    }
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/src");
    Folder::iter()
        .filter_map(|path| folder.join(&*path).metadata().ok()?.modified().ok()?.try_into().ok())
        .collect()
}

struct Asset {
    media_type: &'static str,
    bytes: bytes::Bytes,
    /// For a script, the paths of the modules that it imports statically.
    imports: Vec<String>,
}

impl Assets {
    pub fn current() -> Arc<Self> {
        static CURRENT: Mutex<Option<Cached>> = Mutex::new(None);
        let mut current = CURRENT.lock();
        current.take_if(Cached::is_stale);
        Arc::clone(&current.get_or_insert_with(Cached::read).assets)
    }

    fn read() -> Self {
        let read = |path: Cow<'static, str>| {
            let media_type = media_type(&path)?;
            let bytes: bytes::Bytes = match Folder::get(&path)?.data {
                _ if path == "shared/zones.js" => ZONES.as_bytes().into(),
                Cow::Borrowed(embedded) => embedded.into(),
                Cow::Owned(from_disk) => from_disk.into(),
            };
            let imports = if path.ends_with(".js") {
                imports(&path, &String::from_utf8_lossy(&bytes))
            } else {
                Vec::new()
            };
            Some((path.into_owned(), Asset { media_type, bytes, imports }))
        };
        let files: BTreeMap<String, Asset> = Folder::iter().filter_map(read).collect();
        let mut hasher = blake3::Hasher::new();
        for (path, file) in &files {
            hasher
                .update(path.as_bytes())
                .update(&(file.bytes.len() as u64).to_le_bytes())
                .update(&file.bytes);
        }
        Self { build: hasher.finalize().to_hex()[..12].to_owned(), files }
    }

    /// Changes with the files, and with the brand.
    pub fn version(&self, brand: &BrandView) -> String {
        if brand.is_set() {
            format!("{}.{:x}", self.build, brand.version)
        } else {
            self.build.clone()
        }
    }

    /// The URL of a file.
    pub fn url(&self, path: &str) -> String {
        format!("/static/{}/{path}", self.build)
    }

    /// The URLs of the fonts that every page needs. Those that end in `-ext` have rarer letters,
    /// and are loaded on demand.
    pub fn fonts(&self) -> Vec<String> {
        self.files
            .keys()
            .filter(|path| path.ends_with(".woff2") && !path.ends_with("-ext.woff2"))
            .map(|path| self.url(path))
            .collect()
    }

    /// The URLs of these modules, and of all that they import. Without this list, a browser needs a
    /// round trip for each level of imports.
    pub fn modules(&self, roots: &[&str]) -> Vec<String> {
        let mut found = BTreeSet::new();
        let mut pending = roots.to_vec();
        while let Some(path) = pending.pop() {
            if let Some(file) = self.files.get(path).filter(|_| found.insert(path)) {
                pending.extend(file.imports.iter().map(String::as_str));
            }
        }
        found.into_iter().map(|path| self.url(path)).collect()
    }

    /// The key of this path in the page cache, if a file is there. All other builds share one.
    pub fn key(&self, path: &str, brand: &BrandView) -> Option<Key> {
        let (folder, file) = match path.strip_prefix('/')? {
            file @ (WORKER | PROGRAMME) => ("root", file),
            path => {
                let (build, file) = path.strip_prefix("static/")?.split_once('/')?;
                (if build == self.build { "this build" } else { "other build" }, file)
            }
        };
        let request = ("asset", folder, file, &self.build, brand.version);
        self.files.contains_key(file).then(|| Key::file(request))
    }

    /// The response to a GET of this path, if a file is there.
    pub fn response(&self, path: &str, brand: &BrandView) -> Option<Response> {
        let (mut response, caching) = if path.strip_prefix('/') == Some(WORKER) {
            (self.worker(brand)?, headers::REVALIDATE)
        } else if path.strip_prefix('/') == Some(PROGRAMME) {
            let file = self.files.get(PROGRAMME)?;
            let mut script = with_media_type(file.media_type, file.bytes.clone());
            headers::allow_embedding(script.headers_mut());
            // Browsers load it with CORS if its tag has `type="module"` or `crossorigin`.
            let any = HeaderValue::from_static("*");
            script.headers_mut().insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, any);
            (script, HeaderValue::from_static("public, max-age=600"))
        } else {
            let (build, path) = path.strip_prefix("/static/")?.split_once('/')?;
            let file = self.files.get(path)?;
            let caching = if build == self.build {
                headers::CACHE_FOREVER
            } else {
                HeaderValue::from_static("no-store")
            };
            (with_media_type(file.media_type, file.bytes.clone()), caching)
        };
        response.headers_mut().insert(header::CACHE_CONTROL, caching);
        headers::set_etag(response.headers_mut(), self.version(brand));
        Some(response)
    }

    /// The service worker, after a line with the files that it caches. So it changes with every
    /// build and brand, and browsers install it again.
    fn worker(&self, brand: &BrandView) -> Option<Response> {
        let script = self.files.get(WORKER)?;
        let mut files: Vec<String> =
            self.files.keys().filter(|path| *path != WORKER).map(|path| self.url(path)).collect();
        files.extend(brand.offline_files());
        let build = json!({"version": self.version(brand), "files": files});
        let line = format!("self.BUILD = {build};\n");
        Some(with_media_type(script.media_type, [line.as_bytes(), &script.bytes].concat()))
    }
}

/// The script with this binary's time zones. It replaces `shared/zones.js`, which describes its
/// form.
fn zones_module() -> String {
    let [first, last] = ZONE_YEARS;
    let mut names: BTreeMap<Vec<(i64, i32)>, Vec<String>> = BTreeMap::new();
    for zone in crate::zones::all() {
        let ends =
            zone.following(first).map(|change| change.timestamp()).take_while(|at| *at < last);
        let bounds: Vec<Timestamp> = [first].into_iter().chain(ends).chain([last]).collect();
        let periods = bounds.windows(2).map(|pair| {
            (pair[1].duration_since(pair[0]).as_mins(), zone.to_offset(pair[0]).seconds() / 60)
        });
        names.entry(periods.collect()).or_default().extend(zone.iana_name().map(str::to_lowercase));
    }
    format!(
        "export const SINCE = {};\nexport const ZONES = {};\n",
        first.as_millisecond(),
        json!(Vec::from_iter(names))
    )
}

/// The media type of a file; `None` for those that are not served.
fn media_type(path: &str) -> Option<&'static str> {
    Some(match path.rsplit_once('.')?.1 {
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "ftl" | "txt" => "text/plain; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" => "image/jpeg",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        "webmanifest" => "application/manifest+json",
        _ => return None,
    })
}

/// The paths of the modules that the script at `path` imports statically: relative paths in double
/// quotes after `from` or `import`, outside of comments. An import that this misses is only loaded
/// later.
fn imports(path: &str, script: &str) -> Vec<String> {
    let code = script
        .lines()
        .map(str::trim_start)
        .filter(|line| !["//", "/**", "*"].iter().any(|start| line.starts_with(start)));
    let in_line = |line: &str| -> Vec<String> {
        let follows_keyword = |at: &usize| {
            ["from", "import"].iter().any(|keyword| line[..*at].trim_end().ends_with(keyword))
        };
        let starts = line.match_indices("\".").map(|(at, _)| at).filter(follows_keyword);
        starts.filter_map(|at| Some(resolve(path, line[at + 1..].split_once('"')?.0))).collect()
    };
    code.flat_map(in_line).collect()
}

/// The path of a file that the file at `path` refers to.
fn resolve(path: &str, relative: &str) -> String {
    let mut segments: Vec<&str> = path.split('/').collect();
    segments.pop();
    for segment in relative.split('/') {
        match segment {
            "." => {}
            ".." => segments.truncate(segments.len().saturating_sub(1)),
            name => segments.push(name),
        }
    }
    segments.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn static_imports_are_found_also_in_minified_code() {
        let script = r#"import {
              a,
            } from "../api.js";
            /** @import { B } from "./types.js" */
            import{c}from"./c.js";import"./d/e.js";const later = import("./later.js"),
                name = "./name.js";"#;
        assert_eq!(imports("views/home.js", script), ["api.js", "views/c.js", "views/d/e.js"]);
    }

    #[test]
    fn every_import_of_the_shop_is_served() {
        let assets = Assets::current();
        for (path, file) in &assets.files {
            file.imports.iter().for_each(|import| {
                assert!(assets.files.contains_key(import), "{path} imports {import}")
            });
        }
    }
}
