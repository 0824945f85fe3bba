import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { NodeId } from '@quorate/protocol-api'

interface ProcessOptions {
  readonly nodes: number
  /** The directory for the logs. */
  readonly directory: string
  /** It must log to stderr, write to stdout once it is ready, and exit at the end of its input. */
  readonly program: URL
  readonly flags: (node: NodeId) => readonly string[]
}

/** A node exited before it was ready. */
export class NodeStartError extends Error {
  override readonly name = 'NodeStartError'
}

/** The child processes of a local cluster, whatever kind of node they run. `Supervisor` documents the methods. */
export class NodeProcesses {
  readonly #options: ProcessOptions
  readonly #children = new Map<NodeId, ChildProcess>()

  constructor(options: ProcessOptions) {
    this.#options = options
  }

  get nodes(): NodeId[] {
    return Array.from({ length: this.#options.nodes }, (_, node) => node)
  }

  processOf(node: NodeId): number | undefined {
    return this.#children.get(node)?.pid
  }

  logOf(node: NodeId): string {
    return readFileSync(this.#logPath(node), 'utf8')
  }

  lastLogLineOf(node: NodeId): string {
    const line = this.logOf(node).trimEnd().split('\n').at(-1) ?? ''
    try {
      const { err, msg } = JSON.parse(line) as { err?: { message: string }; msg: string }
      return err?.message ?? msg
    } catch {
      return line
    }
  }

  async ended(node: NodeId): Promise<void> {
    const child = this.#children.get(node)
    if (child !== undefined) await once(child, 'exit')
  }

  signal(node: NodeId, signal: NodeJS.Signals): void {
    const child = this.#children.get(node)
    if (process.platform !== 'win32' || signal === 'SIGKILL') child?.kill(signal)
    // On Windows every signal kills at once. A node also stops cleanly at the end of its input.
    else if (signal === 'SIGTERM' || signal === 'SIGINT') child?.stdin?.end()
    else throw new Error(`Windows has no ${signal}`)
  }

  writeStdin(node: NodeId, line: string): void {
    this.#children.get(node)?.stdin?.write(`${line}\n`)
  }

  /** @throws NodeStartError */
  async startNode(node: NodeId): Promise<void> {
    if (this.#children.has(node)) throw new Error(`node ${node} is running`)
    const modulePath = fileURLToPath(this.#options.program)
    const logFile = openSync(this.#logPath(node), 'a')
    const child = spawn(
      process.execPath,
      [modulePath, ...this.#options.flags(node)],
      // The child's input stays open for as long as this process lives, however it ends.
      { stdio: ['pipe', 'pipe', logFile], windowsHide: true },
    )
    closeSync(logFile)
    this.#children.set(node, child)
    child.on('exit', () => this.#children.delete(node))
    // A node may exit just before something is written to it.
    child.stdin?.on('error', () => {})
    const ready = once(child.stdout as NodeJS.ReadableStream, 'data')
    const exited = once(child, 'exit').then(([code, signal]) => {
      throw new NodeStartError(`node ${node} ended with ${signal ?? code}: ${this.#whyEnded(node)}`)
    })
    exited.catch(() => {})
    await Promise.race([ready, exited])
  }

  async kill(node: NodeId): Promise<void> {
    await this.#end(node, 'SIGKILL')
  }

  async stopNode(node: NodeId): Promise<void> {
    await this.#end(node, 'SIGTERM')
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.kill(node)))
  }

  async #end(node: NodeId, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    this.signal(node, signal)
    await this.ended(node)
  }

  #whyEnded(node: NodeId): string {
    const { blocks, bavail } = statfsSync(this.#options.directory)
    // The log cannot say that the disk is full, and its last line is then an old one.
    return blocks > 0 && bavail === 0 ? 'the disk is full' : this.lastLogLineOf(node)
  }

  #logPath(node: NodeId): string {
    return join(this.#options.directory, `node-${node}.log`)
  }
}
