import { once } from 'node:events'
import { readdirSync, readFileSync, symlinkSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { quorate, quorateJson, start } from '../testing/command.ts'
import { refusal, short } from '../testing/short-run.ts'

describe('a usage error prints one line, and nothing on stdout', () => {
  test.each<[string[], string]>([
    [['run', 'raft', '--sed', '4'], "unknown option '--sed' (Did you mean --seed?)"],
    [['run', 'raft', 'wan'], "too many arguments for 'run'"],
    [['run'], "missing required argument 'protocol|scenario'"],
    [['runn'], "unknown command 'runn' (Did you mean run?)"],
    [['run', 'rafft'], "unknown protocol 'rafft': the protocols are lamport-clocks,"],
    [['run', './nowhere'], "cannot read './nowhere': there is no such file or folder"],
    [['run', '.'], "cannot read '.': it is a folder"],
    [['run', 'raft', '--for', '-5s'], "--for: '-5s' is not a time"],
    [['run', 'raft', '--nodes', '-3'], "--nodes is '-3': it must be a whole number"],
    [['run', 'raft', '--nodes', '0'], 'it must be a whole number from 1 to 10000'],
    [
      ['run', 'pbft', '--byzantine', '0=silent', '--byzantine', '1=silent'],
      'PBFT (n > 3f) tolerates 1: name fewer, or allow it with --allow-excess-faults',
    ],
    [['run', 'pbft', '--byzantine', '0=sings'], "byzantine '0=sings': PBFT does not know 'sings'"],
    [
      ['run', 'byzantine-generals', '--nodes', '4', '--param', 'traitors=5'],
      'parameter traitors is 5: among 4 generals it must be at most 1 (n > 3m)',
    ],
    [['run', 'raft', '--rate', 'fast'], "--rate is 'fast': it must be a number"],
    [['run', 'raft', '--fault', 'partition:0,1|1,2@5s'], 'node 1 is in two groups'],
    [['run', 'raft', '--fault', 'crash:\n7@5s'], "fault 'crash:\\n7@5s'"],
    [['run', 'raft', '--network', 'nowhere.json'], "cannot read 'nowhere.json'"],
    [
      ['run', 'raft', '--param', 'heartbeatMs'],
      "--param 'heartbeatMs': expected a value like heartbeatMs=50",
    ],
    [['run', 'raft', '--param', '__proto__=5'], "unknown parameter '__proto__'"],
    [
      ['run', 'nakamoto', '--hash-power', '1,x'],
      "--hash-power '1,x': write one number for each node",
    ],
  ])('%j: %s', async (args, reason) => {
    expect(refusal(await quorate(...args))).toContain(reason)
  })
})

describe('quorate run --trace', () => {
  test('replaces an existing file, follows a link, and leaves no temporary file', async () => {
    const folder = temporaryFolder()
    const target = join(folder, 'a.trace')
    const link = join(folder, 'link.trace')
    writeFileSync(target, 'an earlier file')
    symlinkSync(target, link)
    expect(await quorate(...short, '--trace', link)).toMatchObject({ exitCode: 0 })
    expect(readdirSync(folder).sort()).toEqual(['a.trace', 'link.trace'])
    expect(readFileSync(target).subarray(0, 15).toString()).toBe('quorate trace 3')
  })

  test('fails immediately on an unwritable path, and leaves no file', async () => {
    const folder = temporaryFolder()
    const missing = join(folder, 'missing', 'a.trace')
    const [noFolder, isFolder, badScenario] = [
      await quorate('run', 'raft', '--for', '36500d', '--trace', missing),
      await quorate('run', 'raft', '--for', '36500d', '--trace', folder),
      await quorate('run', 'raft', '--fault', 'nonsense', '--trace', join(folder, 'a.trace')),
    ]
    expect(refusal(noFolder)).toContain(
      `cannot write '${missing}': there is no such file or folder`,
    )
    expect(refusal(isFolder)).toContain(`cannot write '${folder}': it is a folder`)
    refusal(badScenario)
    expect(readdirSync(folder)).toEqual([])
  })

  test('writes into a special file instead of replacing it', async () => {
    const { exitCode } = await quorate(...short, '--trace', '/dev/null')
    expect(exitCode).toBe(0)
    expect(readFileSync('/dev/null', 'utf8')).toBe('')
  })
})

test('a run stops before it runs out of memory, with a verdict and its trace', async () => {
  const trace = join(temporaryFolder(), 'a.trace')
  const { result } = start(['run', 'raft', '--for', '600s', '--trace', trace], {
    NODE_OPTIONS: '--max-old-space-size=40',
  })
  const { exitCode, stdout } = await result
  expect(exitCode).toBe(3)
  expect(stdout).toMatch(/\n… inconclusive: the run was stopped at [\d.]+s: Node.js may use/)
  expect(stdout).toContain('✓ safety     linearizability')
  expect((await quorate('replay', trace, '--to', '1000')).exitCode).toBe(0)
})

describe('an interrupted run', () => {
  const long = ['run', 'raft', '--for', '36500d', '--think-time', '100ms']

  /** Lets a command run until it has begun, as its trace file shows, and interrupts it after a while. */
  async function interrupted(signal: NodeJS.Signals, afterMs: number, ...flags: string[]) {
    const folder = temporaryFolder()
    const trace = join(folder, 'a.trace')
    const watcher = watch(folder)
    const { process, result } = start([...long, '--trace', trace, ...flags])
    await once(watcher, 'change')
    watcher.close()
    await new Promise((wake) => setTimeout(wake, afterMs))
    process.kill(signal)
    return { ...(await result), trace, folder }
  }

  test('prints partial results, keeps its trace, and sets the exit code', async () => {
    let run = await interrupted('SIGINT', 400)
    // On a busy machine, the run may not have committed anything by then.
    for (const afterMs of [3_000, 20_000])
      if (!/✓ safety +state-machine safety/.test(run.stdout))
        run = await interrupted('SIGINT', afterMs)
    const { exitCode, stdout, stderr, trace, folder } = run
    expect([exitCode, stderr]).toEqual([130, ''])
    expect(stdout).toMatch(/\n… inconclusive: interrupted at [\d.]+\w+, before the run was over\n/)
    expect(stdout).toContain('✓ safety     state-machine safety')
    expect(readdirSync(folder)).toEqual(['a.trace'])
    const replayed = await quorateJson('replay', trace)
    expect(stdout).toContain(`trace hash   ${replayed.traceHash}\n`)
    expect(replayed.because).toMatch(/^interrupted at/)
  })

  test('still prints its JSON document', async () => {
    const { exitCode, stdout } = await interrupted('SIGTERM', 400, '--json')
    expect(exitCode).toBe(130)
    expect(JSON.parse(stdout)).toMatchObject({ schema: 'quorate.run/2', verdict: 'inconclusive' })
  })
})
