import { realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import vm from 'node:vm'
import { CommonJsModules, type GraphOptions } from './common-js-modules.ts'
import { giveUp } from './give-up.ts'
import { cached, importedSource, resolveImport } from './module-sources.ts'

interface Options extends GraphOptions {
  /** Waits for a turn of the real event loop, as reading a file would. */
  nextTurn(): Promise<void>
}

/** V8's code cache of each ES module, by URL. */
const codeCaches = new Map<string, Buffer>()

// Node.js warns once that these classes are experimental, which must not get into a node's log.
void new vm.SyntheticModule([], () => {})

/** The modules of one node. Node.js's own loader would give all nodes the same instances, and never free them. */
export class ModuleGraph {
  readonly #options: Options
  readonly #commonJs: CommonJsModules
  readonly #modules = new Map<string, vm.Module>()
  /** Two imports may share a module, which must not be linked twice at once. */
  #linking: Promise<unknown> = Promise.resolve()

  constructor(options: Options) {
    this.#options = options
    this.#commonJs = new CommonJsModules(options, (specifier, url) => this.#import(specifier, url))
  }

  async runMain(script: string): Promise<void> {
    this.#commonJs.mainPath = realpathSync(script)
    const url = pathToFileURL(this.#commonJs.mainPath).href
    await this.#import(url, url)
  }

  /** @returns the module's exports */
  async import(specifier: string, parentUrl: string): Promise<object> {
    return (await this.#import(specifier, parentUrl)).namespace
  }

  async #import(specifier: string, parentUrl: string): Promise<vm.Module> {
    await this.#options.nextTurn()
    const module = this.#moduleOf(specifier, parentUrl)
    const linked = this.#linking.then(() =>
      module.status === 'unlinked'
        ? module.link((name, { identifier }) => this.#moduleOf(name, identifier))
        : undefined,
    )
    this.#linking = linked
    // Node.js's own loader has other errors, and may find more exports in a CommonJS module.
    await linked.catch((error) => giveUp(`a node could not import ${specifier}: ${error}`))
    await module.evaluate()
    return module
  }

  #moduleOf(specifier: string, parentUrl: string): vm.Module {
    const url = resolveImport(specifier, parentUrl, this.#options.usesLoader)
    return cached(this.#modules, url, () => {
      if (url.startsWith('node:')) return moduleWith(this.#commonJs.builtIn(url))
      if (!url.startsWith('file:')) giveUp(`a node imported ${url}`)
      const path = fileURLToPath(url)
      const { format, code } = importedSource(path)
      if (format === 'module') return this.#newModule(url, code)
      // Only running a CommonJS module tells its exports, so it runs earlier than it would in a process.
      return moduleWith(this.#commonJs.load(path))
    })
  }

  #newModule(url: string, code: string): vm.Module {
    this.#options.beforeLoad()
    const cachedData = codeCaches.get(url)
    const module = new vm.SourceTextModule(code, {
      identifier: url,
      ...(cachedData && { cachedData }),
      importModuleDynamically: (specifier) => this.#import(specifier, url),
      initializeImportMeta: (meta) => {
        const filename = fileURLToPath(url)
        const resolve = (name: string) => resolveImport(name, url, this.#options.usesLoader)
        Object.assign(meta, { url, filename, dirname: dirname(filename), resolve })
        if ('main' in import.meta) meta.main = filename === this.#commonJs.mainPath
      },
    })
    if (!cachedData) codeCaches.set(url, Reflect.get(module, 'createCachedData').call(module))
    return module
  }
}

/** An ES module whose default export is this value, and whose other exports are its properties. */
function moduleWith(exports: unknown): vm.Module {
  const values = { ...Object(exports), default: exports }
  const module = new vm.SyntheticModule(Object.keys(values), () => {
    for (const [name, value] of Object.entries(values)) module.setExport(name, value)
  })
  return module
}
