//! moto, an S3-compatible server of a third party.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

use boxoffice_cluster_config::media::Bucket;

use crate::http::{Client, TIMEOUT};
use crate::requirements::{has_program, skip};
use crate::{process, shop};

/// A running server. Dropping it stops it.
pub struct Moto {
    child: Child,
    url: String,
    key_file: PathBuf,
}

impl Moto {
    /// Starts a server with its files in `place`. `None` if moto is not installed; the test is
    /// skipped then.
    pub async fn start(place: &Path) -> Option<Self> {
        if !has_program("moto_server") {
            skip("moto", "pip install 'moto[s3]' flask flask-cors");
            return None;
        }

        let log = place.join("moto.log");
        let key_file = place.join("key");
        fs::write(&key_file, "drill\n").expect("it is written");
        let mut command = Command::new("moto_server");
        let output = File::create(&log).expect("it is new");
        command
            .args(["--host", "127.0.0.1", "--port", "0"])
            .stdout(output.try_clone().expect("a second handle"))
            .stderr(output);
        let mut moto = Self {
            child: process::spawn(command).expect("moto starts"),
            url: String::new(),
            key_file,
        };
        let url = async || {
            Some(
                fs::read_to_string(&log)
                    .ok()?
                    .split_once("Running on ")?
                    .1
                    .split_once('\n')?
                    .0
                    .to_owned(),
            )
        };
        moto.url = shop::eventually("moto to listen", TIMEOUT, url).await;
        Some(moto)
    }

    /// Refuses every request because of its access key, or accepts them again.
    pub async fn refuse_keys(&self, is_refusing: bool) {
        let free_requests = if is_refusing { "0" } else { "inf" };
        let request = Client::at(&self.url).request("POST", "/moto-api/reset-auth");
        let request = request.header("content-type", "text/plain").body(free_requests);
        assert!(request.send().await.expect("a response").status().is_success());
    }

    pub async fn create_bucket(&self, name: &str) -> Bucket {
        let created = Client::at(&self.url)
            .request("PUT", &format!("/{name}"))
            .send()
            .await
            .expect("a response");
        assert!(created.status().is_success(), "{created:?}");

        let endpoint = Some(self.url.clone());
        let access_key_file = self.key_file.clone();
        let secret_key_file = self.key_file.clone();
        Bucket {
            bucket: name.into(),
            region: "us-east-1".into(),
            endpoint,
            access_key_file,
            secret_key_file,
        }
    }
}

impl Drop for Moto {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
