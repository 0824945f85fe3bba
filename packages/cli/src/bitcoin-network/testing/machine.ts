import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { NetworkClient } from '@quorate/bitcoin/network/network-client'
import { expect } from 'vitest'
import {
  quorateIn,
  type Result,
  type Running,
  start,
  withoutProgress,
} from '../../testing/command.ts'

export const eventually = { timeout: 120_000, interval: 200 }

export type Joiner = Running &
  Record<
    'name' | 'address' | 'genesis' | 'url' | 'pageUrl' | 'rpcUrl' | 'peerAddress' | 'data',
    string
  >

/** Splits at spaces, except within single quotes. */
function wordsOf(line: string): string[] {
  return Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word)
}

/** A working directory that stands for one user's computer. */
export class Machine {
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-network-'))
  readonly #started: Running[] = []

  run(line: string): Promise<Result> {
    return quorateIn(this.folder, ...wordsOf(line))
  }

  /** The output of a command that must succeed. */
  async output(line: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(line)
    expect(exitCode, stdout + stderr).toBe(0)
    return stdout
  }

  async json(line: string) {
    return JSON.parse(await this.output(`${line} --json`))
  }

  async expectRefusal(line: string, reason: string, code = 2): Promise<void> {
    const { exitCode, stdout, stderr } = await this.run(line)
    expect(withoutProgress(stderr).trimEnd().split('\n')).toEqual([expect.stringContaining(reason)])
    expect({ exitCode, stdout }).toEqual({ exitCode: code, stdout: '' })
  }

  start(line: string): Running {
    const running = start(wordsOf(line), {}, this.folder)
    this.#started.push(running)
    return running
  }

  /** Runs `quorate bitcoin` with these flags, and returns once its ports are open. */
  async startNode(flags: string): Promise<Joiner> {
    const running = this.start(`bitcoin ${flags} --json`)
    const lines = createInterface(running.process.stdout as Readable)[Symbol.asyncIterator]()
    const { value } = await lines.next()
    if (value === undefined) throw new Error((await running.result).stderr)
    return { ...running, ...JSON.parse(value) }
  }

  pathOf(...names: string[]): string {
    return join(this.folder, 'quorate-data', ...names)
  }

  client(name: string): NetworkClient {
    return new NetworkClient(this.pathOf(name))
  }

  async remove(): Promise<void> {
    for (const running of this.#started) running.process.kill('SIGKILL')
    await Promise.all(this.#started.map(({ result }) => result))
    await this.run('down')
    rmSync(this.folder, { recursive: true })
  }
}
