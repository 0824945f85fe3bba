import { realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import vm from 'node:vm'
import { exportedValue, exportNamesOf } from './common-js-exports.ts'
import { CommonJsModules, type GraphOptions } from './common-js-modules.ts'
import { giveUp } from './give-up.ts'
import { cached, importedSource, mayImportDynamically, resolveImport } from './module-sources.ts'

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
  readonly #required = new Map<string, unknown>()
  /** Two imports may share a module, which must not be linked twice at once. */
  #linking: Promise<unknown> = Promise.resolve()

  constructor(options: Options) {
    this.#options = options
    this.#commonJs = new CommonJsModules(options, {
      import: (specifier, url) => this.#import(specifier, url),
      require: (url) => cached(this.#required, url, () => this.#require(url)),
    })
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
    // Node.js's own loader has other errors.
    await linked.catch((error) => giveUp(`a node could not import ${specifier}: ${error}`))
    await module.evaluate()
    return module
  }

  /** Where Node.js would throw an error, as for a cycle or a top-level `await`, this gives up. */
  #require(url: string): unknown {
    const failure = `a node required the ES module ${fileURLToPath(url)}`
    if (!('hasAsyncGraph' in vm.SourceTextModule.prototype))
      giveUp(`${failure}, for which the fast path needs Node.js 24.9 or later`)
    const module = this.#moduleOf(url, url) as vm.SourceTextModule
    try {
      this.#linkNow(module, new Set())
      if (module.status === 'unlinked') module.instantiate()
      if (module.hasAsyncGraph()) giveUp(failure)
      // Without a top-level `await`, it has run when this call returns.
      module.evaluate().catch(() => {})
    } catch (error) {
      giveUp(`${failure}: ${String(error)}`)
    }
    return module.status === 'evaluated' ? requiredValue(module.namespace) : giveUp(failure)
  }

  #linkNow(module: vm.Module, seen: Set<vm.Module>): void {
    if (
      !(module instanceof vm.SourceTextModule) ||
      module.status !== 'unlinked' ||
      seen.has(module)
    )
      return
    seen.add(module)
    const imported = module.moduleRequests.map(({ specifier }) =>
      this.#moduleOf(specifier, module.identifier),
    )
    module.linkRequests(imported)
    for (const one of imported) this.#linkNow(one, seen)
  }

  #moduleOf(specifier: string, parentUrl: string): vm.Module {
    const url = resolveImport(specifier, parentUrl, this.#options.usesLoader)
    return cached(this.#modules, url, () => {
      if (url.startsWith('node:')) return builtInModule(this.#commonJs.builtIn(url))
      if (!url.startsWith('file:')) giveUp(`a node imported ${url}`)
      const path = fileURLToPath(url)
      const { format, code } = importedSource(path)
      if (format === 'module') return this.#newModule(url, code)
      const names = format === 'json' ? ['default'] : exportNamesOf(path)
      return moduleWith(names, () => this.#commonJs.load(path))
    })
  }

  #newModule(url: string, code: string): vm.Module {
    this.#options.beforeLoad(fileURLToPath(url))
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
    // On Node.js 20, `import()` fails in a module that comes from the code cache.
    if (!cachedData && !mayImportDynamically(code))
      codeCaches.set(url, Reflect.get(module, 'createCachedData').call(module))
    return module
  }
}

function builtInModule(exports: object): vm.Module {
  return moduleWith([...new Set(['default', ...Object.keys(exports)])], () => exports)
}

/** An ES module whose default export is the loaded value, and whose other exports are properties of that value. */
function moduleWith(names: string[], load: () => unknown): vm.Module {
  const module = new vm.SyntheticModule(names, () => {
    const exports = load()
    for (const name of names) module.setExport(name, exportedValue(exports, name))
  })
  return module
}

/** What `require` makes of an ES module's exports, by the rules of Node.js. */
function requiredValue(namespace: object): unknown {
  if ('module.exports' in namespace) return namespace['module.exports']
  if (!('default' in namespace) || '__esModule' in namespace) return namespace
  const marked = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } })
  for (const name of [...Object.keys(namespace), '__esModule'].sort()) {
    const get = () => name === '__esModule' || Reflect.get(namespace, name)
    Object.defineProperty(marked, name, { get, enumerable: true })
  }
  return marked
}
