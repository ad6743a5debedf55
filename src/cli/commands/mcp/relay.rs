//! Carries lines between the standard streams and `rmcp`, which drops a line that is no JSON. JSON-RPC demands an error for
//! it, and a client may wait for one.

use serde::de::IgnoredAny;
use tokio::io::{self, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream, Stdout};
use tokio::sync::Mutex;

/// A longer line is passed on in pieces, and left to `rmcp`.
pub(super) const BUFFER_BYTES: usize = 1 << 20;

const PARSE_ERROR: &str =
    concat!(r#"{"jsonrpc":"2.0","id":null,"error":{"code":-32700,"message":"Parse error"}}"#, "\n");

pub(super) struct LineRelay {
    /// Both directions write whole lines to it.
    output: Mutex<Stdout>,
}

impl LineRelay {
    pub(super) fn new() -> Self {
        Self { output: Mutex::new(io::stdout()) }
    }

    /// Ends with standard input.
    pub(super) async fn requests(&self, mut server: DuplexStream) -> io::Result<()> {
        let mut input = BufReader::new(io::stdin());
        let mut piece = Vec::new();
        let mut begins_line = true;

        while (&mut input).take(BUFFER_BYTES as u64).read_until(b'\n', &mut piece).await? > 0 {
            if begins_line && piece.len() < BUFFER_BYTES && is_malformed(&piece) {
                self.print(PARSE_ERROR.as_bytes()).await?;
            } else {
                server.write_all(&piece).await?;
            }
            begins_line = piece.ends_with(b"\n");
            piece.clear();
        }
        Ok(())
    }

    /// Ends with the server.
    pub(super) async fn responses(&self, server: DuplexStream) -> io::Result<()> {
        let mut server = BufReader::new(server);
        let mut line = Vec::new();

        while server.read_until(b'\n', &mut line).await? > 0 {
            self.print(&line).await?;
            line.clear();
        }
        Ok(())
    }

    async fn print(&self, line: &[u8]) -> io::Result<()> {
        let mut output = self.output.lock().await;
        output.write_all(line).await?;
        output.flush().await
    }
}

fn is_malformed(line: &[u8]) -> bool {
    let Ok(text) = str::from_utf8(line) else { return true };
    // The server accepts a byte order mark, which clients on Windows may send.
    let text = text.trim_start_matches('\u{feff}').trim_ascii();
    !text.is_empty() && serde_json::from_str::<IgnoredAny>(text).is_err()
}
