import nodeModule, { createRequire, isBuiltin } from 'node:module'
import { dirname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { compileFunction, type Module } from 'node:vm'
import { giveUp } from './give-up.ts'
import { cached, mayImportDynamically, requiredSource, resolveRequire } from './module-sources.ts'

export interface GraphOptions {
  readonly usesLoader: boolean
  builtIn(id: string): object
  /** Called before the code of a module first runs. */
  beforeLoad(path: string): void
}

interface CommonJsModule {
  exports: unknown
  loaded: boolean
  readonly [property: string]: unknown
}

/** The ES modules of the same node. */
interface EsModules {
  import(specifier: string, parentUrl: string): Promise<Module>
  /** @returns what `require` returns for this file */
  require(url: string): unknown
}

const parameters = ['exports', 'require', 'module', '__filename', '__dirname']
/** All nodes share the compiled function of a file, and with it the optimized code. */
const wrappers = new Map<string, ReturnType<typeof compileFunction>>()

/** The CommonJS modules of one node. */
export class CommonJsModules {
  mainPath: string | undefined
  readonly #options: GraphOptions
  readonly #esModules: EsModules
  readonly #cache: Record<string, CommonJsModule> = Object.create(null)
  #moduleApi: object | undefined

  constructor(options: GraphOptions, esModules: EsModules) {
    this.#options = options
    this.#esModules = esModules
  }

  builtIn(id: string): object {
    if (id !== 'module' && id !== 'node:module') return this.#options.builtIn(id)
    this.#moduleApi ??= this.#newModuleApi()
    return this.#moduleApi
  }

  /** @returns the exports */
  load(path: string, parent?: CommonJsModule): unknown {
    const known = this.#cache[path]
    if (known) return known.exports
    const { format, code } = requiredSource(path)
    if (format === 'module') return this.#esModules.require(pathToFileURL(path).href)
    const location = { id: path, filename: path, path: dirname(path), paths: [] }
    const module: CommonJsModule = { ...location, exports: {}, loaded: false, parent, children: [] }
    this.#cache[path] = module
    this.#options.beforeLoad(path)
    try {
      if (format === 'json') module.exports = JSON.parse(code)
      else {
        const require = this.#requireIn(path, module)
        Object.assign(module, { require })
        const { exports } = module
        this.#wrapperOf(path, code).call(exports, exports, require, module, path, location.path)
      }
    } catch (error) {
      delete this.#cache[path]
      throw error
    }
    module.loaded = true
    return module.exports
  }

  #wrapperOf(filename: string, code: string): ReturnType<typeof compileFunction> {
    // `import()` must reach the modules of this node, so a file that may use it cannot be shared.
    if (!mayImportDynamically(code))
      return cached(wrappers, filename, () => compileFunction(code, parameters, { filename }))
    const url = pathToFileURL(filename).href
    return compileFunction(code, parameters, {
      filename,
      importModuleDynamically: (specifier: string) => this.#esModules.import(specifier, url),
    })
  }

  #requireIn(filename: string, module?: CommonJsModule): object {
    const require = (id: string): unknown =>
      isBuiltin(id)
        ? this.builtIn(id)
        : this.load(resolveRequire(id, filename, this.#options.usesLoader), module)
    return Object.defineProperties(require, {
      cache: { value: this.#cache },
      main: { value: this.#cache[this.mainPath ?? ''] },
      resolve: { get: () => createRequire(filename).resolve },
      extensions: { get: () => giveUp('a node used require.extensions') },
    })
  }

  /** `node:module`, with only what needs no access to Node.js's own loader. */
  #newModuleApi(): object {
    const forbidden = (name: string | symbol) => giveUp(`a node used module.${String(name)}`)
    const stubs = Object.keys(nodeModule).map((name) => [
      name,
      new Proxy(() => forbidden(name), { get: () => forbidden(name), set: () => forbidden(name) }),
    ])
    const api = {
      ...Object.fromEntries(stubs),
      // Only this process has the option `--expose-internals`.
      builtinModules: nodeModule.builtinModules.filter((id) => !id.startsWith('internal/')),
      isBuiltin,
      createRequire: (from: string | URL) =>
        this.#requireIn(String(from).startsWith('file:') ? fileURLToPath(from) : String(from)),
    }
    return new Proxy(api, {
      get: (target, name) => (name === 'prototype' ? forbidden(name) : Reflect.get(target, name)),
      set: (_, name) => forbidden(name),
    })
  }
}
