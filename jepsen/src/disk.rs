//! A disk that can lose power: an ext4 file system on a loop device. A cut shuts it down so that
//! all data without a sync is lost. It is then mounted again, as after a reboot. Needs root.
#![allow(unsafe_code)] // The ioctl is available only through libc.

use std::fs::{self, File};
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};

use crate::cluster::run;

/// `EXT4_IOC_SHUTDOWN`: `_IOR('X', 125, __u32)`.
const EXT4_IOC_SHUTDOWN: libc::c_ulong = 0x8004_587d;
/// Do not flush the journal: data without a sync is lost.
static NO_LOG_FLUSH: u32 = 2;

/// A mounted file system.
pub struct Disk {
    image: PathBuf,
    mount: PathBuf,
    mounted: bool,
}

impl Disk {
    /// Why disks cannot be created here; `None` when they can.
    pub fn why_unavailable() -> Option<&'static str> {
        // SAFETY: geteuid touches no memory and cannot fail.
        let is_root = unsafe { libc::geteuid() } == 0;
        let has_tools =
            ["/usr/sbin/mkfs.ext4", "/sbin/mkfs.ext4"].iter().any(|path| Path::new(path).exists());
        match (is_root, has_tools) {
            (false, _) => Some("separate disks need root"),
            (true, false) => Some("separate disks need mkfs.ext4"),
            (true, true) => None,
        }
    }

    /// Creates and mounts a file system of `mib` MiB below `folder`.
    pub fn create(folder: &Path, name: &str, mib: u64) -> anyhow::Result<Self> {
        let image = folder.join(format!("{name}.img"));
        let mount = folder.join(name);
        fs::create_dir_all(&mount)?;
        File::create(&image)?.set_len(mib << 20)?;
        run(Command::new("mkfs.ext4").args(["-q", "-F"]).arg(&image))?;
        let mut disk = Self { image, mount, mounted: false };
        disk.mount()?;
        Ok(disk)
    }

    /// The mount point.
    pub fn path(&self) -> &Path {
        &self.mount
    }

    /// The data directory for a node.
    pub fn data(&self) -> PathBuf {
        self.mount.join("data")
    }

    /// Cuts the power: from now on every access fails, and data without a sync is lost.
    ///
    /// # Errors
    /// When the kernel refuses.
    pub fn cut_power(&self) -> anyhow::Result<()> {
        let root = File::open(&self.mount).context("cannot open the mount point")?;
        // SAFETY: the descriptor is open, and the call reads one u32 from the pointer, which
        // outlives it.
        let result =
            unsafe { libc::ioctl(root.as_raw_fd(), EXT4_IOC_SHUTDOWN, &raw const NO_LOG_FLUSH) };
        ensure!(result == 0, "EXT4_IOC_SHUTDOWN: {}", std::io::Error::last_os_error());
        Ok(())
    }

    /// Mounts the disk again, as after a reboot. No process may have open files on it.
    pub fn reboot(&mut self) -> anyhow::Result<()> {
        run(Command::new("umount").arg(&self.mount))?;
        self.mounted = false;
        self.mount()
    }

    /// Uses a new loop device. A container that started meanwhile has a copy of the last mount, and
    /// `mount -o loop` would return to that file system, which is shut down.
    fn mount(&mut self) -> anyhow::Result<()> {
        let device = run(Command::new("losetup").args(["--find", "--show"]).arg(&self.image))?;
        let mounted = run(Command::new("mount").arg(device.trim()).arg(&self.mount));
        self.mounted = mounted.is_ok();
        // This takes effect when the device is no longer in use.
        run(Command::new("losetup").args(["--detach", device.trim()]))?;
        mounted.map(drop)
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        if self.mounted {
            // A frozen file system does not thaw by itself, and cannot be unmounted.
            let _ =
                Command::new("fsfreeze").arg("-u").arg(&self.mount).stderr(Stdio::null()).status();
            // A process that is being killed may still have open files. The lazy unmount completes
            // when they are closed.
            let _ = run(Command::new("umount").arg("--lazy").arg(&self.mount));
        }
        let _ = fs::remove_file(&self.image);
        let _ = fs::remove_dir(&self.mount);
        // Removes the folder if this was the last disk in it.
        let _ = self.image.parent().map(fs::remove_dir);
    }
}
