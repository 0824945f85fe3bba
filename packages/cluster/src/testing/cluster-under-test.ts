import { setTimeout as sleep } from 'node:timers/promises'
import { CommandList } from '@quorate/model-checker/world/command-list'
import type { AnyNode, AnyNodeClass, Micros, NodeId, RequestId } from '@quorate/protocol-api'
import { microsPerMillisecond } from '@quorate/protocol-api'
import {
  type HostConfig,
  type HostListener,
  type HostUnderTest,
  probeProtocol,
  type SystemUnderTest,
} from '@quorate/protocols/conformance/testing'
import { ProcessHost } from '../host/process-host.ts'
import {
  ensureNodeKey,
  type NodeKeys,
  readNodeKeys,
  writePublicKeys,
} from '../network/node-keys.ts'
import type { DiskFile } from '../storage/disk.ts'
import { PowerCutDisk } from './power-cut-disk.ts'
import { temporaryDirectory } from './temporary-directory.ts'

const waitMicros = (micros: Micros): Promise<void> => sleep(micros / microsPerMillisecond)

/** A disk whose sync latency the test controls, in the test's virtual time. */
class TimedDisk extends PowerCutDisk {
  readonly #passed: (micros: Micros) => Promise<void>
  readonly #syncMicros: Micros

  constructor(directory: string, syncMicros: Micros, passed: (micros: Micros) => Promise<void>) {
    super(directory)
    this.#syncMicros = syncMicros
    this.#passed = passed
  }

  override async open(path: string, how: 'existing' | 'create'): Promise<DiskFile> {
    const file = await super.open(path, how)
    const sync = file.sync.bind(file)
    file.sync = async () => {
      await this.#passed(this.#syncMicros)
      await sync()
    }
    return file
  }
}

/** A node from one start to its crash. */
interface Life {
  readonly disk: TimedDisk
  host: ProcessHost | undefined
  over: boolean
}

/** Several process hosts in one process, with real clocks, files and keys. Timeouts simulate the network. */
class ClusterUnderTest implements SystemUnderTest {
  readonly #nodeClass: AnyNodeClass
  readonly #config: HostConfig
  readonly #audience: HostListener
  readonly #directories: readonly string[]
  readonly #keys: readonly NodeKeys[]
  readonly #lives: Life[] = []
  #passedMicros: Micros = 0
  /** Syncs that wait for time to pass. */
  #waiting: { readonly life: Life; readonly untilMicros: Micros; go(): void }[] = []
  #failure: Error | undefined

  constructor(nodeClass: AnyNodeClass, config: HostConfig, audience: HostListener) {
    const { nodes } = config
    this.#nodeClass = nodeClass
    this.#config = config
    this.#audience = audience
    this.#directories = Array.from({ length: nodes }, () => temporaryDirectory())
    const publicKeys = `${temporaryDirectory()}/public-keys`
    // Not in the directories of the logs, since a simulated power cut changes those.
    const homes = Array.from({ length: nodes }, () => temporaryDirectory())
    writePublicKeys(publicKeys, homes.map(ensureNodeKey))
    this.#keys = homes.map((directory, self) => readNodeKeys(directory, publicKeys, self, nodes))
  }

  async propose(node: NodeId, command: unknown, request: RequestId): Promise<void> {
    const life = this.#lives[node]
    await waitMicros(this.#config.linkMicros)
    if (!life || life.over) return
    life.host?.propose(command, request, (outcome) => {
      if (!life.over) this.#audience.replied(request, outcome)
    })
  }

  async pass(micros: Micros): Promise<void> {
    await waitMicros(micros)
    this.#passedMicros += micros
    const due = this.#waiting.filter(({ untilMicros }) => untilMicros <= this.#passedMicros)
    this.#waiting = this.#waiting.filter((waiting) => !due.includes(waiting))
    for (const { go } of due) go()
    // Lets the event loop run the resulting callbacks.
    await waitMicros(0)
    if (this.#failure) throw this.#failure
  }

  async crash(node: NodeId): Promise<void> {
    const life = this.#lives[node] as Life
    life.over = true
    life.disk.cutAfter = 0
    this.#release(life)
    await life.host?.stop().catch(() => {})
    await life.disk.cutPower(Math.random)
  }

  async restart(node: NodeId): Promise<void> {
    const { nodes, syncMicros } = this.#config
    const directory = this.#directories[node] as string
    const disk = new TimedDisk(directory, syncMicros, (micros) => this.#passed(life, micros))
    const life: Life = { disk, host: undefined, over: false }
    this.#lives[node] = life
    life.host = await ProcessHost.start({
      protocol: probeProtocol(this.#nodeClass),
      self: node,
      nodes,
      parameters: {},
      directory,
      keys: this.#keys[node] as NodeKeys,
      hashesPerSecond: 500,
      network: {
        send: (to, frame) => this.#transmit(node, to, frame.slice(), life),
        pause: () => {},
        resume: () => {},
      },
      application: new CommandList(),
      disk,
      output: (output) => {
        if (!life.over) this.#audience.output(node, output)
      },
      failed: (error) => {
        if (!life.over) this.#failure = error
      },
    })
  }

  pause(): void {
    throw new Error('a process cannot pause itself')
  }

  resume(): void {}

  node(id: NodeId): AnyNode | undefined {
    const life = this.#lives[id]
    return life?.over ? undefined : life?.host?.node
  }

  async stop(): Promise<void> {
    for (const life of this.#lives) {
      if (life.over) continue
      const stopped = life.host?.stop()
      life.over = true
      this.#release(life)
      await stopped
    }
  }

  #transmit(from: NodeId, to: NodeId, frame: Uint8Array, sender: Life): void {
    if (sender.over) return
    setTimeout(() => {
      const receiver = this.#lives[to]
      if (receiver && !receiver.over) receiver.host?.receive(from, frame)
    }, this.#config.linkMicros / microsPerMillisecond)
  }

  /** Resolves after this much time. A node that has crashed or is still starting does not wait. */
  #passed(life: Life, micros: Micros): Promise<void> {
    if (life.over || life.host === undefined) return Promise.resolve()
    const untilMicros = this.#passedMicros + micros
    return new Promise((go) => this.#waiting.push({ life, untilMicros, go }))
  }

  #release(life: Life): void {
    for (const waiting of this.#waiting) if (waiting.life === life) waiting.go()
    this.#waiting = this.#waiting.filter((waiting) => waiting.life !== life)
  }
}

/** The process host, as the conformance suite sees it. */
export const clusterUnderTest: HostUnderTest = {
  name: 'the process host',
  cannot: {
    seed: 'time and threads are real',
    passing: 'messages are always encoded',
    pause: 'a process cannot pause itself',
  },
  async start(nodeClass, config, audience) {
    const cluster = new ClusterUnderTest(nodeClass, config, audience)
    for (let node = 0; node < config.nodes; node += 1) await cluster.restart(node)
    return cluster
  },
}
