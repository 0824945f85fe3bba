// Runs the action that each line of input names. adapters.slow.test.ts says what each must do.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand"
	"net"
	"os"
	"os/signal"
	"strings"
	"time"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func written(path, text string) string {
	check(os.WriteFile(path, []byte(text), 0o644))
	return path
}

func opened(path, text string, flags int) *os.File {
	return must(os.OpenFile(written(path, text), os.O_RDWR|flags, 0))
}

var actions = map[string]func(path string){
	"write-whole":     func(path string) { written(path, "hello") },
	"write-over":      func(path string) { written(written(path, "longer text"), "hello") },
	"write-append":    func(path string) { must(opened(path, "he", os.O_APPEND).WriteString("llo")) },
	"write-at-offset": func(path string) { must(opened(path, "he..o", 0).WriteAt([]byte("ll"), 2)) },
	"write-after-read": func(path string) {
		file := opened(path, "he...", 0)
		must(file.Read(make([]byte, 2)))
		must(file.ReadAt(make([]byte, 1), 4))
		must(file.WriteString("llo"))
	},
	"write-after-seek": func(path string) {
		file := opened(path, "he...", 0)
		must(file.Seek(-3, io.SeekEnd))
		must(file.WriteString("llo"))
	},
	"write-truncate": func(path string) { check(os.Truncate(written(path, "hello!"), 5)) },
	"write-copy": func(path string) {
		must(io.Copy(must(os.Create(path)), must(os.Open(written("original", "hello")))))
	},
	"write-temporary": func(path string) {
		file := must(os.CreateTemp(".", ""))
		must(file.WriteString("hello"))
		check(file.Chmod(0o644))
		check(os.Rename(file.Name(), path))
	},
	"sync-file":     func(path string) { check(opened(path, "hello", 0).Sync()) },
	"sync-flag":     func(path string) { must(opened(path, "", os.O_SYNC).WriteString("hello")) },
	"persist-names": func(string) { check(must(os.Open(".")).Sync()) },
	"change-names": func(string) {
		check(os.MkdirAll("a/b", 0o755))
		check(os.Rename(written("a/b/first", "hello"), "a/renamed"))
		check(os.Link("a/renamed", "a/linked"))
		check(os.Remove(written("a/removed", "")))
		written("a/b/second", "")
		check(os.RemoveAll("a/b"))
	},
	"change-directory": func(string) {
		check(os.Mkdir("inner", 0o755))
		check(os.Chdir("inner"))
	},
	"print-directory": func(string) { fmt.Println(must(os.Getwd())) },
	"print-file":      func(string) { fmt.Println(string(must(os.ReadFile("given")))) },
	"print-between": func(string) {
		fmt.Println(written("before", "hello"))
		written("after", "hello")
	},
	"leave-directory": func(string) { written("../outside", "hello") },
	"wait-sleep":      func(string) { time.Sleep(250 * time.Millisecond) },
	"wait-ticker":     func(string) { <-time.NewTicker(250 * time.Millisecond).C },
	"wait-context": func(string) {
		background, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		defer stop()
		limited, cancel := context.WithTimeout(background, 250*time.Millisecond)
		defer cancel()
		<-limited.Done()
	},
	"poll": func(string) {
		for start := time.Now(); time.Since(start) < 3*time.Millisecond; {
		}
	},
	"print-time":   func(string) { fmt.Println(time.Now().UnixMilli()) },
	"print-random": func(string) { fmt.Println(rand.Int()) },
	"listen":       func(string) { must(net.Listen("tcp", "127.0.0.1:0")) },
	"exit":         func(string) { os.Exit(3) },
	"spin": func(string) {
		println("entering")
		for {
		}
	},
}

func main() {
	actions["list"] = func(string) {
		names := []string{}
		for name := range actions {
			names = append(names, name)
		}
		fmt.Println(strings.Join(names, " "))
	}
	input := bufio.NewScanner(os.Stdin)
	for input.Buffer(nil, 1<<20); input.Scan(); {
		if action := actions[input.Text()]; action != nil {
			action(input.Text())
		}
		fmt.Println(input.Text())
	}
}
