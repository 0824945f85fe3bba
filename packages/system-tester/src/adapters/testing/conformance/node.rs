//! Runs the action that each line of input names. adapters.slow.test.ts says what each must do.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{IoSlice, Read, Result, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::sync::{mpsc, Condvar, Mutex};
use std::time::{Duration, Instant, UNIX_EPOCH};
use std::{env, net, process, thread};

const O_DSYNC: i32 = 0o10000;
const WAIT: Duration = Duration::from_millis(250);

fn written<'a>(path: &'a str, text: &str) -> Result<&'a str> {
    fs::write(path, text).map(|()| path)
}

fn opened(path: &str, text: &str) -> Result<File> {
    let path = written(path, text)?;
    File::options().read(true).write(true).open(path)
}

fn thread_order() -> Vec<i32> {
    let (sender, receiver) = mpsc::channel();
    for number in 0..9 {
        let sender = sender.clone();
        thread::spawn(move || sender.send(number));
    }
    receiver.iter().take(9).collect()
}

type Action = (&'static str, fn(&str) -> Result<()>);

const ACTIONS: &[Action] = &[
    ("write-whole", |path| fs::write(path, "hello")),
    ("write-over", |path| {
        fs::write(written(path, "longer text")?, "hello")
    }),
    ("write-append", |path| {
        let mut file = File::options().append(true).open(written(path, "he")?)?;
        file.write_all(b"llo")
    }),
    ("write-at-offset", |path| {
        opened(path, "he..o")?.write_all_at(b"ll", 2)
    }),
    ("write-after-read", |path| {
        let mut file = opened(path, "he...")?;
        file.read_exact(&mut [0; 2])?;
        let parts = [IoSlice::new(b"l"), IoSlice::new(b"lo")];
        file.try_clone()?.write_vectored(&parts).map(drop)
    }),
    ("write-truncate", |path| opened(path, "hello!")?.set_len(5)),
    ("write-copy", |path| {
        fs::copy(written("original", "hello")?, path).map(drop)
    }),
    ("sync-file", |path| opened(path, "hello")?.sync_all()),
    ("sync-data", |path| opened(path, "hello")?.sync_data()),
    ("sync-flag", |path| {
        let mut options = File::options();
        options.create(true).write(true).custom_flags(O_DSYNC);
        options.open(path)?.write_all(b"hello")
    }),
    ("persist-names", |_| File::open(".")?.sync_all()),
    ("change-names", |_| {
        fs::create_dir_all("a/b")?;
        fs::rename(written("a/b/first", "hello")?, "a/renamed")?;
        fs::hard_link("a/renamed", "a/linked")?;
        fs::remove_file(written("a/removed", "")?)?;
        written("a/b/second", "")?;
        fs::remove_dir_all("a/b")
    }),
    ("change-directory", |_| {
        fs::create_dir("inner")?;
        env::set_current_dir("inner")
    }),
    ("print-directory", |_| {
        Ok(println!("{}", env::current_dir()?.display()))
    }),
    ("print-file", |_| {
        Ok(println!("{}", fs::read_to_string("given")?))
    }),
    ("print-between", |_| {
        println!("{}", written("before", "hello")?);
        fs::write("after", "hello")
    }),
    ("leave-directory", |_| fs::write("../outside", "hello")),
    ("wait-sleep", |_| Ok(thread::sleep(WAIT))),
    ("wait-channel", |_| {
        let (_sender, receiver) = mpsc::channel::<()>();
        Ok(_ = receiver.recv_timeout(WAIT))
    }),
    ("wait-condition", |_| {
        let lock = Mutex::new(());
        _ = Condvar::new().wait_timeout(lock.lock().unwrap(), WAIT);
        Ok(())
    }),
    ("poll", |_| {
        let start = Instant::now();
        while start.elapsed() < Duration::from_millis(3) {}
        Ok(())
    }),
    ("print-time", |_| {
        Ok(println!("{}", UNIX_EPOCH.elapsed().unwrap().as_millis()))
    }),
    ("print-random", |_| {
        let set: HashSet<_> = (0..9).collect();
        Ok(println!("{set:?} {:?} {}", thread_order(), process::id()))
    }),
    ("listen", |_| {
        net::TcpListener::bind("127.0.0.1:0").map(drop)
    }),
    ("exit", |_| process::exit(3)),
    ("spin", |_| {
        eprintln!("entering");
        loop {}
    }),
];

fn main() -> Result<()> {
    for line in std::io::stdin().lines() {
        let line = line?;
        if line == "list" {
            let names: Vec<_> = ACTIONS.iter().map(|(name, _)| *name).collect();
            println!("{}", names.join(" "));
        } else if let Some((_, action)) = ACTIONS.iter().find(|(name, _)| *name == line) {
            action(&line)?;
        }
        println!("{line}");
    }
    Ok(())
}
