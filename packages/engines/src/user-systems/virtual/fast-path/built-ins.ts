import { giveUp } from './give-up.ts'
import { ObjectSnapshot } from './object-snapshot.ts'

const { getBuiltinModule } = process

/** The modules whose only state is in their properties, or behind the functions that are forbidden below. */
const isolatedModules = new Set(
  `assert assert/strict async_hooks buffer child_process console constants crypto diagnostics_channel dns dns/promises
  events fs fs/promises http http2 https net os path path/posix perf_hooks process punycode querystring readline
  readline/promises stream stream/consumers stream/promises stream/web string_decoder timers timers/promises tls tty
  url util util/types v8 worker_threads zlib`.split(/\s+/),
)

/** The functions that change or read state that all nodes would share, by module. */
const forbiddenFunctions: { readonly [module: string]: RegExp } = {
  async_hooks: /^createHook$/,
  console: /^(group|groupCollapsed|count|time)$/,
  crypto: /^set/,
  diagnostics_channel: /^subscribe$/,
  dns: /^set/,
  'dns/promises': /^set/,
  fs: /^watch/,
  'fs/promises': /^watch/,
  http: /^set/,
  net: /^setDefault/,
  perf_hooks: /^PerformanceObserver$/,
  process: /^(exit$|reallyExit|abort|chdir|umask|binding|execve|loadEnvFile|set)/,
  stream: /^setDefault/,
  tls: /^setDefault/,
  v8: /^set/,
  worker_threads: /^(BroadcastChannel|setEnvironmentData)$/,
}

/** Node.js's modules and globals, which all nodes share. A node may use them, but not change them. */
export class BuiltIns {
  readonly #snapshot = new ObjectSnapshot()
  readonly #modules = new Map<string, object>()
  readonly #onFiles: () => void

  /** @param onFiles is called whenever a node gets a module that reaches files */
  constructor(onFiles: () => void) {
    this.#onFiles = onFiles
  }

  /** From now on, `check` finds any change. */
  protect(): void {
    for (const name of ['BroadcastChannel', 'PerformanceObserver']) forbid(globalThis, name)
    for (const name of ['getEntries', 'getEntriesByName', 'getEntriesByType'])
      forbid(performance, name)
    Object.assign(performance, { markResourceTiming() {} })
    const { Channel } = getBuiltinModule('node:diagnostics_channel')
    for (const name of ['subscribe', 'bindStore']) forbid(Channel.prototype, name)
    // The garbage collector would call one node's code in the step of another.
    globalThis.FinalizationRegistry = new Proxy(FinalizationRegistry, {
      construct: (target, _, newTarget) => Reflect.construct(target, [() => {}], newTarget),
    })
    // The console keeps the streams that it has used first.
    for (const name of ['stdout', 'stderr'] as const)
      Object.defineProperty(console, `_${name}`, { get: () => process[name] })
    Object.assign(process, { getBuiltinModule: (id: string) => this.get(id) })
    this.#snapshot.addGlobals()
    for (const id of ['process', 'console', 'events', 'stream', 'fs']) this.#protected(id)
  }

  /** @param id with or without `node:` */
  get(id: string): object {
    const name = id.replace(/^node:/, '')
    if (!isolatedModules.has(name)) giveUp(`a node imported ${id}`)
    if (name.startsWith('fs')) this.#onFiles()
    return this.#modules.get(name) ?? this.#protected(name)
  }

  check(): void {
    const changed = this.#snapshot.firstChange()
    if (changed !== undefined) giveUp(`a node changed ${changed}`)
  }

  #protected(name: string): object {
    const module = getBuiltinModule(name) as object
    // It may have been reached through another module, as `fs.promises` is.
    if (this.#snapshot.changeOf(module) !== undefined) giveUp(`a node changed ${name}`)
    for (const key of Object.keys(module))
      if (forbiddenFunctions[name]?.test(key)) forbid(module, key)
    this.#snapshot.add(module, name)
    // `inspect.defaultOptions` is a getter, and the snapshot reads getters only on the objects that are added directly.
    if (name === 'util') this.#snapshot.add(Reflect.get(module, 'inspect'), 'util.inspect')
    this.#modules.set(name, module)
    return module
  }
}

function forbid(owner: object, name: string): void {
  // Not an arrow function, since it also replaces classes.
  function forbidden(): never {
    return giveUp(`a node used ${name}`)
  }
  Object.defineProperty(owner, name, { value: forbidden, configurable: true, writable: true })
}
