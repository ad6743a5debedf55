//! `folded`: critical paths as folded stacks, for flame graphs. Output only.

use crate::{Format, Writes};
use causet_traces::store::Flames;
use std::io::{self, Write};

pub(crate) const FORMAT: Format =
    Format::output("folded", include_str!("../docs/folded.md"), Writes::Flames(write_flames));

fn write_flames(flames: &Flames, to: &mut (dyn Write + Send)) -> io::Result<()> {
    // Semicolons separate frames, and lines stacks.
    let frame = |name: &String| name.replace(';', ":").replace(char::is_control, " ");
    let frames: Vec<String> = flames.frames.iter().map(frame).collect();
    for (stack, ns) in flames.profiles.iter().flat_map(|profile| &profile.stacks) {
        let stack: Vec<&str> = stack.iter().map(|&at| &*frames[at as usize]).collect();
        writeln!(to, "{} {ns}", stack.join(";"))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_traces::store::FlameStacks;

    #[test]
    fn names_can_not_split_a_stack() {
        let stacks = vec![(vec![0], 1), (vec![0, 1], 20)];
        let profiles = vec![FlameStacks { name: "a;b".into(), stacks }];
        let flames = Flames { frames: vec!["a;b".into(), "c\nd 1".into()], profiles };
        let mut out = Vec::new();
        write_flames(&flames, &mut out).unwrap();
        assert_eq!(String::from_utf8(out).unwrap(), "a:b 1\na:b;c d 1 20\n");
    }
}
