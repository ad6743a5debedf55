//! `speedscope`: critical paths for speedscope.app, one profile for each root operation. Output only.

use crate::{Format, Writes};
use causet_traces::store::{FlameStacks, Flames};
use serde_json::{Value, json};
use std::io::{self, Write};

pub(crate) const FORMAT: Format =
    Format::output("speedscope", include_str!("../docs/speedscope.md"), Writes::Flames(write_flames));

fn write_flames(flames: &Flames, to: &mut (dyn Write + Send)) -> io::Result<()> {
    let frames: Vec<Value> = flames.frames.iter().map(|name| json!({ "name": name })).collect();
    let document = json!({
        "$schema": "https://www.speedscope.app/file-format-schema.json",
        "exporter": concat!("causet ", env!("CARGO_PKG_VERSION")),
        "name": "critical paths",
        "activeProfileIndex": 0,
        "shared": { "frames": frames },
        "profiles": flames.profiles.iter().map(profile).collect::<Vec<_>>(),
    });
    serde_json::to_writer(&mut *to, &document)?;
    to.write_all(b"\n")
}

fn profile(profile: &FlameStacks) -> Value {
    let (samples, weights): (Vec<&Vec<u32>>, Vec<u64>) = profile.stacks.iter().map(|(stack, ns)| (stack, *ns)).unzip();
    json!({
        "type": "sampled",
        "name": profile.name,
        "unit": "nanoseconds",
        "startValue": 0,
        "endValue": weights.iter().sum::<u64>(),
        "samples": samples,
        "weights": weights,
    })
}
