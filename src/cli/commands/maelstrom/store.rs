//! The folder `store`, which has the results of each test, and the web server that shows it.

use crate::cli::notes;
use causet_harness::runner::{OutFolder, RunClock};
use causet_render::moment;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{IpAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::time::Duration;

const STORE: &str = "store";
pub(super) const PAGE: &str = causet_harness::runner::PAGE_FILE;
const MAX_HEAD_BYTES: u64 = 16 << 10;
const TIMEOUT: Duration = Duration::from_secs(30);
const HTML: &str = "text/html";
const TEXT: &str = "text/plain";

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// Address to listen on
    #[arg(short = 'b', long, value_name = "IP", default_value = "127.0.0.1")]
    host: IpAddr,
    /// Port to listen on
    #[arg(short, long, value_name = "N", default_value = "8080")]
    port: u16,
}

/// Creates the folder of a test: the given one, or a new one in the store.
pub(super) fn folder(given: Option<&Path>, workload: &str) -> Result<PathBuf, String> {
    let now_ns = RunClock::start().epoch_ns();
    let time = moment(now_ns).replace(['-', ':'], "").replace(' ', "T");
    let name = format!("{time}.{:03}Z", now_ns / 1_000_000 % 1000);
    let (store, inside) = (Path::new(STORE), Path::new(workload).join(&name));
    let folder = given.map_or_else(|| store.join(&inside), Path::to_owned);
    OutFolder::claim(&folder, &[PAGE]).map_err(|error| format!("{}: {error}", folder.display()))?;
    #[cfg(unix)]
    for (link, target) in [(store.join("latest"), &*inside), (store.join(workload).join("latest"), Path::new(&name))] {
        // The links are a convenience, and tests that begin together may race for them.
        if given.is_none() && (!link.is_symlink() || fs::remove_file(&link).is_ok()) {
            let _ = std::os::unix::fs::symlink(target, link);
        }
    }
    Ok(folder)
}

/// Serves the store until the process is interrupted.
pub(super) fn serve(&Arguments { host, port }: &Arguments) -> Result<u8, String> {
    let store =
        fs::canonicalize(STORE).map_err(|error| format!("{STORE}: {error}; run a test in this directory first"))?;
    let failed = |error: io::Error| format!("can't listen on port {port} of {host}: {error}; choose another --port");
    let listener = TcpListener::bind((host, port)).map_err(failed)?;
    notes::note(&format!("results at http://{}/", listener.local_addr().map_err(failed)?));
    for connection in listener.incoming().flatten() {
        let store = store.clone();
        // An error concerns only this connection.
        std::thread::spawn(move || answer(&connection, &store, host.is_loopback()));
    }
    Ok(0)
}

fn answer(mut connection: &TcpStream, store: &Path, is_private: bool) -> io::Result<()> {
    connection.set_read_timeout(Some(TIMEOUT)).and(connection.set_write_timeout(Some(TIMEOUT)))?;
    let lines = BufReader::new(connection.take(MAX_HEAD_BYTES)).lines();
    let head: Vec<String> = lines.map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
    let target = head.first().and_then(|line| line.strip_prefix("GET /")?.split([' ', '?']).next());
    // A foreign site whose name resolves to this machine must not read the results.
    let target = target.filter(|_| !is_private || head.iter().any(|line| is_local_host(line)));
    let path =
        target.and_then(|target| fs::canonicalize(store.join(target)).ok()).filter(|path| path.starts_with(store));
    let (status, kind, mut body): (_, _, Box<dyn Read>) = match path {
        Some(path) if path.is_dir() => ("200 OK", HTML, Box::new(io::Cursor::new(listing(&path, store)?))),
        Some(path) => ("200 OK", if path.ends_with(PAGE) { HTML } else { TEXT }, Box::new(File::open(path)?)),
        None => ("404 Not Found", TEXT, Box::new(&b"not found\n"[..])),
    };
    let fields = format!("Content-Type: {kind}; charset=utf-8\r\nX-Content-Type-Options: nosniff\r\nConnection: close");
    connection.write_all(format!("HTTP/1.1 {status}\r\n{fields}\r\n\r\n").as_bytes())?;
    io::copy(&mut body, &mut connection).map(drop)
}

fn is_local_host(field: &str) -> bool {
    let field = field.to_ascii_lowercase();
    let Some(host) = field.strip_prefix("host:").map(str::trim) else { return false };
    let name = host.strip_prefix('[').map_or_else(|| host.split(':').next(), |rest| rest.split(']').next());
    name.is_some_and(|name| name == "localhost" || name.parse::<IpAddr>().is_ok())
}

/// Links to the entries of a folder, the latest test first. Names that would need escaping are not of a test.
fn listing(folder: &Path, store: &Path) -> io::Result<String> {
    let is_plain = |path: &&str| path.chars().all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c));
    let mut paths: Vec<PathBuf> = fs::read_dir(folder)?.flatten().map(|entry| entry.path()).collect();
    paths.sort_unstable();
    let link = |path: &PathBuf| {
        let target = path.strip_prefix(store).ok()?.to_str().filter(is_plain)?;
        let page = path.join(PAGE).is_file().then(|| format!(" · <a href=\"/{target}/{PAGE}\">report</a>"));
        Some(format!("<li><a href=\"/{target}\">{target}</a>{}</li>\n", page.unwrap_or_default()))
    };
    let links: String = paths.iter().rev().filter_map(link).collect();
    Ok(format!("<!doctype html>\n<title>{STORE}</title>\n<h1>{STORE}</h1>\n<ul>\n{links}</ul>\n"))
}
