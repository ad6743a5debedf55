//! The line that raised an exception, from the text of its stack.

/// Parts of the paths of installed libraries and runtimes.
const LIBRARIES: [&str; 8] =
    ["-packages/", "/lib/python", ".pyx", "node_modules/", "node:", "/gems/", "/pkg/mod/", "java.base/"];

/// The innermost frame of the application, or else of a library, as `views.py:41`. `stack` is an `exception.stacktrace`.
#[doc(hidden)]
pub fn raised_at(stack: &str) -> Option<String> {
    let mut frames: Vec<(&str, String)> = stack.lines().filter_map(|line| Some((line, place(line)?))).collect();
    // Only Python begins with the outermost frame.
    if stack.contains("Traceback (most recent call last)") {
        frames.reverse();
    }

    let own = frames.iter().find(|(line, _)| !LIBRARIES.iter().any(|part| line.contains(part)));
    own.or(frames.first()).map(|(_, place)| place.clone())
}

fn place(line: &str) -> Option<String> {
    let frame = line.trim_start();
    let is_frame =
        frame.starts_with("at ") || frame.starts_with("File \"") || line.starts_with("\t/") || frame.contains(".rb:");
    let frame = is_frame.then(|| frame.replace("\", line ", ":").replace(":line ", ":"))?;

    frame.split([' ', '(', ')', '"', ',', '/', '\\']).find_map(|word| {
        let mut parts = word.split(':');
        let (file, number) = (parts.next()?, parts.next()?.parse::<u32>().ok()?);
        file.contains('.').then(|| format!("{file}:{number}"))
    })
}

#[cfg(test)]
mod tests {
    use super::raised_at;

    #[test]
    fn the_innermost_frame_of_the_application_is_named() {
        let python = "Traceback (most recent call last):\n  File \"/app/main.py\", line 3, in run\n  File \"/app/views.py\", line 41, in pay\n  \
                      File \"/env/site-packages/orm.py\", line 9, in get\nKeyError: 'tax'";
        for (stack, place) in [
            (python, Some("views.py:41")),
            (
                "Error: db.example:5432\n    at q (/app/node_modules/pg/a.js:1:2)\n    at pay (/app/pay.js:12:7)",
                Some("pay.js:12"),
            ),
            (
                "NullPointerException\n\tat java.base/java.util.Objects.f(Objects.java:2)\n\tat shop.Pay.run(Pay.java:7)",
                Some("Pay.java:7"),
            ),
            ("goroutine 1 [running]:\nmain.pay()\n\t/app/pay.go:8 +0x1d", Some("pay.go:8")),
            ("Exception\n   at Shop.Pay() in C:\\app\\Pay.cs:line 5", Some("Pay.cs:5")),
            ("/app/pay.rb:4:in 'run': boom", Some("pay.rb:4")),
            ("refused by 10.0.0.1:80", None),
        ] {
            assert_eq!(raised_at(stack).as_deref(), place, "{stack}");
        }
    }
}
