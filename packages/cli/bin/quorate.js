#!/usr/bin/env node
// Starts the command: in a checkout from its TypeScript sources, which need a newer Node.js, and once
// installed from its bundle. Plain JavaScript that an old Node.js understands too, so that it can say
// what it needs.

import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import module, { createRequire } from 'node:module'
import { constants } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const OLDEST_NODE = [20, 19]
const OLDEST_NODE_FOR_SOURCES = [22, 18]
const NOT_BUILT =
  'this installation was not built. Run "npm ci && npm pack" in a clone of Quorate, and install the .tgz file that it writes'

if (process.permission) {
  refuse(
    'cannot run under --permission of Node.js, which forbids its threads, processes and inspector: leave out that flag',
  )
}

// Node.js caches the compiled modules in the temporary directory, which halves the start-up time. Other
// threads find the cache through the environment.
const cache = module.enableCompileCache?.().directory
if (cache !== undefined) process.env.NODE_COMPILE_CACHE ??= cache

const source = fileURLToPath(new URL('../src/main.ts', import.meta.url))
const bundle = new URL('../bundle/main.js', import.meta.url)
// Bun keeps the sources of a git dependency, but installs nothing for them.
const workspaceLink = new URL('../../../node_modules/@quorate/user-code', import.meta.url)
const isInstalled = import.meta.url.includes('/node_modules/')

if (existsSync(source) && !existsSync(workspaceLink)) {
  refuse(isInstalled ? NOT_BUILT : 'this clone lacks its dependencies: run npm ci in it')
} else if (existsSync(source)) {
  const newerNode = isOlderThan(OLDEST_NODE_FOR_SOURCES) ? nodeOfCheckout() : undefined
  if (newerNode !== undefined) startAgain(newerNode)
  else if (isOlderThan(OLDEST_NODE_FOR_SOURCES)) refuse(needs(OLDEST_NODE_FOR_SOURCES))
  else await import(pathToFileURL(source).href)
} else if (isOlderThan(OLDEST_NODE)) {
  refuse(needs(OLDEST_NODE))
} else if (existsSync(bundle)) {
  await import(bundle.href)
} else {
  refuse(NOT_BUILT)
}

function refuse(reason) {
  process.stderr.write(`quorate: ${reason}\n`)
  process.exit(2)
}

function needs(oldest) {
  return `this is Node.js ${process.versions.node}; quorate needs ${oldest.join('.')} or newer`
}

function isOlderThan([oldestMajor, oldestMinor], version = process.versions.node) {
  const [major, minor] = version.split('.').map(Number)
  return major < oldestMajor || (major === oldestMajor && minor < oldestMinor)
}

/** The binary of the `node` package among the checkout's dependencies, if it is installed. */
function nodeOfCheckout() {
  try {
    const require = createRequire(import.meta.url)
    const { version } = require('node/package.json')
    if (isOlderThan(OLDEST_NODE_FOR_SOURCES, version)) return undefined
    const folder = join(dirname(require.resolve('node/package.json')), 'bin')
    return [join(folder, 'node'), join(folder, 'node.exe')].find(existsSync)
  } catch {
    return undefined
  }
}

/** Runs this command in another process, to which it passes its signals and whose end it shares. */
function startAgain(node) {
  const child = spawn(node, process.argv.slice(1), { stdio: 'inherit' })
  // A terminal signals both processes. Any other signal is meant for the child.
  const atTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY
  for (const signal of ['SIGINT', 'SIGHUP']) {
    process.on(signal, () => atTerminal || child.kill(signal))
  }
  process.on('SIGTERM', () => child.kill('SIGTERM'))
  child.on('error', (error) => {
    process.stderr.write(`quorate: cannot start ${node}: ${error.message}\n`)
    process.exit(70)
  })
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code)
    // Node.js ignores some signals, such as SIGPIPE. This process then ends as a shell would report it.
    process.exitCode = 128 + constants.signals[signal]
    process.removeAllListeners(signal)
    process.kill(process.pid, signal)
  })
}
