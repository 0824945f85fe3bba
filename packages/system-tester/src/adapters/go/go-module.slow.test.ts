import { execFileSync, spawnSync } from 'node:child_process'
import { utimesSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lockstepProgramOf } from '../lockstep-program.ts'
import { commandFor, neverAborted, programOf, transcriptOf } from '../testing/scripted-node.ts'

const goFound = spawnSync('go', ['version']).status === 0

/** It does what each line of input says. */
const source = `package main

import ("bufio"; "fmt"; "os")

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch input.Text() {
		case "print":
			_, err := os.Open("missing")
			fmt.Println(os.Args[1], os.IsNotExist(err))
		case "link":
			os.Symlink("file", "link")
		case "panic":
			panic("bug")
		case "return":
			return
		}
	}
}
`

describe.skipIf(!goFound)('Go (needs go)', () => {
  test('a program runs as WebAssembly, in threads that outlive their nodes', async () => {
    const program = await programOf(commandFor('main.go', source, ['argument']))
    const run = (line: string) => transcriptOf(program, { 5: line })

    expect(await run('panic')).toEqual({
      lines: [],
      stderr: expect.stringMatching(/^panic: bug\n.*main\.go:\d+/s),
      failure: 'exited with code 2',
    })
    expect((await run('print')).lines).toEqual(['5 argument true'])
    expect((await run('return')).failure).toBe('exited with code 0')
    expect((await run('link')).escape).toBe("called WASI's path_symlink")
  })

  test('a native binary is compiled again from its source, unless that has changed', async () => {
    const text = 'package main\n\nfunc main() { println("native") }\n'
    const { bin: file, directory } = commandFor('main.go', text)
    execFileSync('go', ['build', '-o', 'node', 'main.go'], { cwd: directory })
    const command = { bin: join(directory, 'node'), args: [], directory }
    expect((await transcriptOf(await programOf(command))).stderr).toBe('native\n')

    utimesSync(command.bin, 1e9, 1e9)
    expect(await lockstepProgramOf(command, neverAborted)).toEqual({
      unsupported: expect.stringMatching(/ is newer than node: build it again/),
    })
    execFileSync('go', ['build', '-trimpath', '-o', 'node', file], { cwd: directory })
    expect(await lockstepProgramOf(command, neverAborted)).toEqual({
      unsupported: expect.stringMatching(/^The source of node was not found/),
    })
  })

  test('a program that can start child processes gets real time', async () => {
    const text = 'package main\n\nimport "os"\n\nfunc main() { os.StartProcess("", nil, nil) }\n'
    expect(await lockstepProgramOf(commandFor('main.go', text), neverAborted)).toEqual({
      unsupported: expect.stringMatching(/^The Go program can start child processes/),
    })
  })
})
