import type { StepInput } from '@quorate/core/user-systems/index'
import { forbidSockets } from '../javascript/escapes.ts'
import { replaceFiles } from '../javascript/files/replace-files.ts'
import { HarnessLink } from '../javascript/harness-link.ts'
import { NodeState } from '../javascript/node-state.ts'
import { replaceRuntime } from '../javascript/replace-runtime.ts'
import type { SystemHost } from '../javascript/system-host.ts'
import type { NodeSettings } from '../lockstep/adapter.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { BuiltIns } from './built-ins.ts'
import { giveUp } from './give-up.ts'
import { Lookahead } from './lookahead.ts'
import type { Setup } from './messages.ts'
import type { ModuleGraph } from './module-graph.ts'
import { OpenDescriptors, trackDescriptors } from './open-descriptors.ts'
import { OwnGlobals } from './own-globals.ts'
import { ProcessProperties } from './process-properties.ts'
import { replaceUndici } from './undici-instances.ts'

const { syncBuiltinESMExports } = process.getBuiltinModule('node:module')
const realSetImmediate = setImmediate
const realChdir = process.chdir.bind(process)

/** All that a node would have in a process of its own. The harness has one too. */
interface Tenant {
  readonly state: NodeState
  readonly lookahead: Lookahead
  readonly properties: ProcessProperties
  readonly globals: OwnGlobals
  readonly descriptors: OpenDescriptors
  readonly directory: string
}

/** Runs many nodes in this process. Only one runs at a time, until the event loop is empty. */
export class SharedProcess {
  readonly #setup: Setup
  readonly #harness: Tenant
  readonly #builtIns = new BuiltIns(() => {
    this.#usesFiles = true
    this.#enterDirectory()
  })
  readonly #loadedModules = new Set<string>()
  #current: Tenant
  /** Changing the directory is a tenth of a small step, so it is left out until a node can reach files. */
  #usesFiles = false
  #ownerOfDirectory: Tenant | undefined
  #Host: typeof SystemHost | undefined
  #Graph: typeof ModuleGraph | undefined

  private constructor(setup: Setup) {
    this.#setup = setup
    this.#harness = harnessTenant(setup.cwd)
    this.#current = this.#harness
  }

  /** Replaces the functions of Node.js, so it can be called only once. */
  static async create(setup: Setup): Promise<SharedProcess> {
    const shared = new SharedProcess(setup)
    await shared.#install()
    return shared
  }

  /** The harness may import the same packages as the nodes, and must not share their globals. */
  async loadForHarness(load: () => Promise<void>): Promise<void> {
    this.#harness.globals.watch()
    await load()
    this.#harness.globals.collect()
  }

  /** Gives up if a node has changed something that all nodes share. */
  checkIsolation(): void {
    this.#harness.globals.check()
    this.#builtIns.check()
  }

  /** The modules that the nodes have loaded since the last call. */
  takeLoadedModules(): string[] {
    const modules = [...this.#loadedModules]
    this.#loadedModules.clear()
    return modules
  }

  /** The parent deletes the nodes' directories after a run, which Windows refuses while a process is in one. */
  leaveNodeDirectories(): void {
    this.#enterDirectory()
  }

  start(node: NodeSettings, name: string, send: (report: StepReport) => void): AdapterLink {
    let tenant: Tenant | undefined
    return {
      send: (input) => {
        if (tenant) return this.#step(tenant, input)
        tenant = this.#load(node, name, send, input)
      },
      close: () => {
        if (this.#current !== this.#harness) giveUp('a node has failed')
        // Its messages can be dropped, but not what it has written.
        if (this.#usesFiles && tenant?.lookahead.isAhead) giveUp('a sleeping node was killed')
        tenant?.descriptors.closeAll()
      },
    }
  }

  async #install(): Promise<void> {
    const current = () => this.#current.state
    replaceRuntime(current)
    process.cwd = () => this.#current.directory
    trackDescriptors(() => this.#current.descriptors)
    await replaceFiles(current, { reportsFiles: true, checksFileHooks: true })
    const isSystem = Object.values(this.#setup.programs).some(({ host }) => host)
    if (isSystem) {
      this.#Host = (await import('../javascript/system-host.ts')).SystemHost
      const { replaceNetwork } = await import('../javascript/sockets/replace-network.ts')
      replaceNetwork(() => current().host?.sockets ?? giveUp('the workload used the network'))
      ProcessProperties.addHttpAgents()
    }
    replaceUndici(current, isSystem, realSetImmediate)
    if (!isSystem) forbidSockets(() => current().link)
    this.#Graph = (await import('./module-graph.ts')).ModuleGraph
    process.emit = new Proxy(process.emit, {
      apply: (emit, self, args: unknown[]) =>
        args[0] === 'beforeExit' ? this.#advance() : Reflect.apply(emit, self, args),
    })
    this.#builtIns.protect()
    syncBuiltinESMExports()
    OwnGlobals.takeBaseline()
  }

  #load(
    settings: NodeSettings,
    name: string,
    send: (report: StepReport) => void,
    input: StepInput,
  ): Tenant {
    const { launch, host, usesLoader } = this.#setup.programs[name] ?? this.#setup.programs['']!
    const lookahead = new Lookahead(send)
    const link = new HarnessLink(host !== undefined, lookahead)
    lookahead.catchUp(input)
    link.beginStep(input)
    const state = new NodeState(link, settings)
    const globals = new OwnGlobals()
    const graph = new this.#Graph!({
      usesLoader,
      builtIn: (id) => {
        this.#loadedModules.add(id)
        return this.#builtIns.get(id)
      },
      beforeLoad: (path) => {
        this.#loadedModules.add(path)
        globals.watch()
      },
      nextTurn: () => new Promise((resolve) => realSetImmediate(resolve)),
    })
    if (host) state.host = new this.#Host!(state, host, (url) => graph.import(url, url))
    const properties = ProcessProperties.of(launch)
    const descriptors = new OpenDescriptors()
    const tenant = {
      state,
      lookahead,
      properties,
      globals,
      descriptors,
      directory: settings.directory,
    }
    this.#run(tenant, () => void graph.runMain(launch.script))
    return tenant
  }

  #step(tenant: Tenant, input: StepInput): void {
    const { state, lookahead } = tenant
    const { link } = state
    // A node that is ahead keeps its clocks, and reads the line when it is done.
    const { monotonicMicros, wallMicros } = lookahead.isAhead ? link : input
    link.beginStep({ ...input, monotonicMicros, wallMicros })
    if (!lookahead.catchUp(input)) return
    const event = state.takeEvent()
    if (event) return this.#run(tenant, event)
    link.endStep(state.wait)
    lookahead.release()
  }

  /** The switch waits for the next turn, since the harness is still running. */
  #run(tenant: Tenant, event: () => void): void {
    realSetImmediate(() => {
      this.#switchTo(tenant)
      if (this.#usesFiles) this.#enterDirectory()
      event()
    })
  }

  /** The event loop is empty, so the current node has finished with its event. */
  #advance(): void {
    if (this.#current === this.#harness) giveUp('the harness is waiting for nothing')
    const { state, lookahead } = this.#current
    if (!state.isAlive) giveUp('a node exited')
    if (!lookahead.isAhead) {
      const event = state.takeEvent()
      if (event) return void realSetImmediate(event)
      state.link.endStep(state.wait)
    }
    this.#switchTo(this.#harness)
    lookahead.release()
  }

  #enterDirectory(): void {
    if (this.#ownerOfDirectory !== this.#current) realChdir(this.#current.directory)
    this.#ownerOfDirectory = this.#current
  }

  #switchTo(tenant: Tenant): void {
    this.#current.globals.leave()
    this.#current.properties.leave()
    this.#current = tenant
    tenant.properties.enter()
    tenant.globals.enter()
  }
}

/** What the harness prints is dropped, and its clock moves only when it is polled. */
function harnessTenant(directory: string): Tenant {
  const receive = (): StepInput => {
    const monotonicMicros = link.monotonicMicros + 1_000_000
    return { monotonicMicros, wallMicros: monotonicMicros, line: undefined }
  }
  const link: HarnessLink = new HarnessLink(false, { send() {}, receive })
  return {
    state: new NodeState(link, { seed: 0, directory, reportsFiles: false }),
    lookahead: new Lookahead(() => {}),
    properties: new ProcessProperties([]),
    globals: new OwnGlobals(),
    descriptors: new OpenDescriptors(),
    directory,
  }
}
