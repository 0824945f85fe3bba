/** The options of Node.js that name a module or a file, and the programs that stand in for Node.js. */
import { basename } from 'node:path'

export interface NodeOption {
  /** The long name, such as `--require`. */
  readonly name: string
  readonly value?: string
}

const longNames: { readonly [name: string]: string } = {
  '-r': '--require',
  '-C': '--conditions',
  '-P': '--tsconfig',
  '-O': '--compiler-options',
  '--compilerOptions': '--compiler-options',
  '--project': '--tsconfig',
  '--experimental-loader': '--loader',
}

/** The options that take the next word as their value. Those about `tsconfig.json` belong to tsx and ts-node. */
export const nodeOptionWithValue =
  /^(-[rCOP]|--(require|import|conditions|env-file(-if-exists)?|(experimental-)?loader|tsconfig|project|compiler(-o|O)ptions|watch-path))$/

/** Packages that only make Node.js run TypeScript, which Quorate does in their place. */
const typeScriptLoader =
  /(?:^|node_modules[\\/])(tsx|ts-node|ts-node-maintained|@poppinss[\\/]ts-exec|tsconfig-paths|esbuild-register|@swc-node[\\/]register|@esbuild-kit[\\/]\w+-loader)(?:$|[\\/])/

export function nodeOptionsOf(words: readonly string[]): NodeOption[] {
  const options: NodeOption[] = []
  for (let index = 0; index < words.length; index++) {
    const word = words[index] as string
    const [name = '', joined] = word.split(/=(.*)/s, 2)
    const value = nodeOptionWithValue.test(word) ? words[++index] : joined
    options.push({ name: longNames[name] ?? name, ...(value !== undefined && { value }) })
  }
  return options
}

/** The index of the first word that is neither an option nor the value of one. */
export function scriptIndexIn(words: readonly string[]): number {
  let index = 0
  while (words[index]?.startsWith('-'))
    index += nodeOptionWithValue.test(words[index] as string) ? 2 : 1
  return index
}

export function isPreload({ name }: NodeOption): boolean {
  return ['--import', '--require', '--loader'].includes(name)
}

/** The name of the package, if this option loads one that runs TypeScript. */
export function typeScriptLoaderOf(option: NodeOption): string | undefined {
  return isPreload(option) ? typeScriptLoader.exec(option.value ?? '')?.[1] : undefined
}

/**
 * Rewrites a command that begins with tsx or ts-node, also after `npx`, as a command of Node.js with that loader.
 * Other commands stay as they are.
 */
export function asNodeCommand(words: readonly string[]): readonly string[] {
  const nameOf = (word = '') => basename(word).replace(/\.(cmd|exe)$/i, '')
  const [runner, ...after] = nameOf(words[0]) === 'npx' ? words.slice(1) : words
  const [, loader] =
    /^(tsx|ts-node)(-esm|-script|-transpile-only|-dev)?$/.exec(nameOf(runner)) ?? []
  if (loader === undefined) return words
  const rest = loader === 'tsx' && after[0] === 'watch' ? after.slice(1) : after
  const end = scriptIndexIn(rest)
  // These options of tsx and ts-node do not change what a program does, and Node.js would refuse them.
  const isOwnOption = (word: string) =>
    /^(-T|--(transpile(-o|O)nly|log(-e|E)rror|prefer(-ts-exts|TsExts)|no-cache|esm|swc|files|respawn|clear-screen(=.*)?))$/.test(
      word,
    )
  const options = rest.slice(0, end).filter((word) => !isOwnOption(word))
  return [process.execPath, `--import=${loader}`, ...options, ...rest.slice(end)]
}
