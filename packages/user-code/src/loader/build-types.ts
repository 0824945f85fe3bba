/** A build is the JavaScript for one of the user's files, and for all the TypeScript that it imports. */

export type ModuleFormat = 'module' | 'commonjs'

/**
 * Whether an import still runs its module if all its names are types, or are unused.
 *
 * - `tsc`: only with `verbatimModuleSyntax`.
 * - `node`: also in a program that Node.js can run by itself.
 * - `drop`: never. A file that describes a test often takes its types from a server, and must not start that server.
 */
export type UnusedImports = 'tsc' | 'node' | 'drop'

export interface BuildRequest {
  /** The real path of the file at which the program begins. */
  readonly entry: string
  readonly unusedImports: UnusedImports
  /** The program that the user's command runs TypeScript with. Each reads `tsconfig.json` in its own way. */
  readonly runner?: 'tsx' | 'ts-node' | undefined
  /** Options that override those of `tsconfig.json`, as they are written there. */
  readonly compilerOptions?: object | undefined
  /** Whether Node.js was told to compile enums and namespaces too. */
  readonly transformsTypes?: boolean
  /** The values of `--conditions`. */
  readonly conditions?: readonly string[] | undefined
  /** The path of a file to use instead of the nearest `tsconfig.json`. */
  readonly tsconfig?: string | undefined
  /** The format of every file that can have it. */
  readonly format?: ModuleFormat | undefined
}

export interface Build {
  /** By real path. */
  readonly files: { readonly [path: string]: CompiledFile }
  readonly warnings: readonly string[]
  /** The modules that ts-node would load first. */
  readonly preloads?: readonly string[] | undefined
}

export interface CompiledFile {
  readonly format: ModuleFormat
  /** Each statement is on the same line as in the source. Absent for JavaScript that runs as it is. */
  readonly code?: string
  /** Whether the compiler had to move some code to another line, so that `code` ends with a source map. */
  readonly hasSourceMap?: boolean
  /** Why the file cannot be compiled. */
  readonly error?: string
  /** By specifier: the paths of the imports that `tsconfig.json` decides. */
  readonly imports: { readonly [specifier: string]: string }
  /** The same for the specifiers that lead `require` to another file. */
  readonly requires?: { readonly [specifier: string]: string }
  /** For a file that computes a specifier: the aliases of its project. */
  readonly aliases?: PathAliases | undefined
  /** For an ES module: whether it imports only installed packages, and so runs without our loader. */
  readonly importsOnlyPackages?: boolean
  /** For CommonJS: the names that an ES module can import. */
  readonly exportNames?: readonly string[]
  /** For CommonJS: whether the default import is all of `module.exports`, even if that has a member `default`. */
  readonly defaultIsExports?: boolean
}

export interface PathAliases {
  /** The option `paths`, with absolute locations. */
  readonly paths: { readonly [pattern: string]: readonly string[] }
  readonly baseUrl?: string | undefined
}

/** The files that a loader knows. */
export interface CompiledFiles {
  /** Undefined for a file that is in no build. */
  find(path: string): CompiledFile | undefined
  /**
   * Compiles a file that is in no build, because the program computes its name.
   * @param format asks for another build, in which the file is CommonJS if it can be
   */
  get(path: string, format?: 'commonjs'): CompiledFile
}

/** Makes the stacks of errors name the right lines in the files that a build could not keep on their lines. */
export function useSourceMapsOf({ files }: Build): void {
  if (Object.values(files).some((file) => file.hasSourceMap)) process.setSourceMapsEnabled(true)
}

/** A user's errors may have a `kind` too. A symbol would not survive the way from the loader's thread. */
export type CompileErrorKind = 'quorate.compile'

/** @throws SyntaxError if the file did not compile */
export function codeOf({ code, error }: CompiledFile): string | undefined {
  if (error === undefined) return code
  // The loader's own stack would only hide the message in a node's log.
  const thrown = Object.assign(new SyntaxError(error), { stack: `SyntaxError: ${error}` })
  throw Object.defineProperty(thrown, 'kind', {
    value: 'quorate.compile' satisfies CompileErrorKind,
  })
}
