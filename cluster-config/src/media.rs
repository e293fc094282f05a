//! The section `[media]`: where images are stored, and the address from which clients load them.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Media {
    /// This node's directory for images. Each node stores all images. Default: `media` in
    /// `data_dir`.
    pub dir: Option<PathBuf>,
    /// The URL of a CDN in front of this cluster, from which clients load images, such as
    /// `https://cdn.example.net`. It must be the same on every node. Default: the nodes serve
    /// images directly.
    pub base_url: Option<String>,
    /// An S3-compatible bucket for images, which all nodes share, instead of `media.dir`.
    pub s3: Option<Bucket>,
}

/// A bucket. Its access key is in separate files, never in the configuration.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Bucket {
    /// The bucket's name, without `s3://` or a path.
    pub bucket: String,
    /// The bucket's region, such as `eu-central-1`.
    pub region: String,
    /// The URL of the storage service, such as `https://s3.example.net`. Default: Amazon S3.
    pub endpoint: Option<String>,
    /// A file with the id of the access key.
    pub access_key_file: PathBuf,
    /// A file with the secret access key.
    pub secret_key_file: PathBuf,
}

impl Bucket {
    /// The mistake in the bucket of this section, if there is one.
    pub(crate) fn error(&self, section: &str) -> Option<String> {
        if self.bucket.is_empty() || self.bucket.contains(['/', ':', ' ']) {
            return Some(format!(
                "{section}.s3.bucket = {:?}: write only the bucket's name, without s3:// or a path",
                self.bucket
            ));
        }
        let endpoint = self.endpoint.as_deref().filter(|url| !is_plain_site(url))?;
        Some(format!("{section}.s3.endpoint = {endpoint:?}: write https://host"))
    }
}

impl Media {
    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        if let Some(url) = self.base_url.as_deref().filter(|url| !is_plain_site(url)) {
            found.push(format!(
                "media.base_url = {url:?}: write https://host, optionally with a path of \
                 plain letters"
            ));
        }
        if self.dir.is_some() && self.s3.is_some() {
            found.push("media: set either dir or s3, not both".into());
        }
        found.extend(self.s3.as_ref().and_then(|bucket| bucket.error("media")));
        found
    }

    /// The prefix of the addresses of images, without a trailing slash; empty if each node serves
    /// them.
    pub fn base(&self) -> &str {
        self.base_url.as_deref().unwrap_or_default().trim_end_matches('/')
    }
}

/// Whether this is an http(s) address that is valid in a header without escaping.
fn is_plain_site(url: &str) -> bool {
    let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    let plain = |letter: char| letter.is_ascii_alphanumeric() || "-._~:/[]".contains(letter);
    rest.is_some_and(|rest| !rest.is_empty() && !rest.starts_with('/') && rest.chars().all(plain))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_images_is_plain() {
        let with = |url: &str| Media { base_url: Some(url.into()), ..Media::default() };
        for good in
            ["https://cdn.example.net", "http://127.0.0.1:8080/pictures/", "https://[::1]:443"]
        {
            assert_eq!(with(good).errors(), Vec::<String>::new(), "{good}");
            assert!(!with(good).base().ends_with('/'));
        }

        for bad in [
            "",
            "cdn.example.net",
            "ftp://x",
            "https://",
            "https:///x",
            "https://x; script-src *",
            "https://x/?y",
            "https://me@x",
        ] {
            assert_eq!(with(bad).errors().len(), 1, "{bad}");
        }
        assert_eq!(Media::default().base(), "");
    }

    #[test]
    fn images_have_one_kind_of_storage() {
        let text = "dir = \"x\"\n[s3]\nbucket = \"b\"\nregion = \"r\"\nendpoint = \"x\"\n\
                    access_key_file = \"a\"\nsecret_key_file = \"s\"\n";
        let media: Media = toml::from_str(text).unwrap();
        assert_eq!(media.errors().len(), 2);
        assert!(
            toml::from_str::<Media>("[s3]\nsecret = \"s\"\n").is_err(),
            "secrets do not stand here"
        );
    }
}
