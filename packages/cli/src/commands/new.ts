import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { UsageError } from '@quorate/primitives/usage-error'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { type ExerciseName, exerciseNames, writeExercise } from '../exercises/write-exercise.ts'
import { exitCodes } from '../exit-codes.ts'
import { exampleChains, exampleNames } from '../protocol-arguments/example-names.ts'

/** The extension of a node in each language. `.mjs` is a module whatever the nearest package.json says. */
const nodeExtensions = { python: 'py', js: 'mjs', go: 'go' }

type Language = keyof typeof nodeExtensions

interface NewFlags {
  readonly chain?: boolean
  readonly system?: boolean
  readonly lock?: boolean
  readonly example?: string
  readonly node?: Language
  readonly exercise?: ExerciseName
}

const help = `
By default, the new file contains a complete protocol: the nodes agree on one
value, as long as node 0 does not crash. Change the protocol, and let Quorate
try to break it.

With --example, the file is a known protocol or chain. The register (ABD), the
lock and the broadcast (Bracha's) each declare a specification of their own.

With --chain, the file has the rules of a proof-of-work chain in which the
heaviest branch wins.

With --system, it writes two files. The first is an ordinary server with a flaw.
The second describes three such servers and their clients for quorate test.

With --lock, it writes a folder with workers that share a lock on etcd or Redis,
and their test. A worker that stalls can pay an invoice twice.

With --node, the file is a program with no dependencies that speaks Maelstrom's
protocol. It passes the echo workload. It also replicates a set (g-set), but has
a flaw that a partition exposes.

With --exercise, it writes a folder in which you implement Paxos or Raft
yourself. The folder has a skeleton, a README with the rules, and stages that
check your node. The stages go from electing a leader to surviving crashes.

Examples:
  quorate new my-protocol
  quorate check ./my-protocol.ts

  quorate new my-lock --example lease-lock
  quorate check ./my-lock.ts

  quorate new my-chain --chain
  quorate incentives ./my-chain.ts

  quorate new my-store --system
  quorate test ./my-store.system.ts

  quorate new billing --lock
  quorate test ./billing/billing.system.ts

  quorate new my-node --node python
  quorate test -w echo --bin my-node.py

  quorate new my-raft --exercise raft
  quorate check ./my-raft`

export function addNew(program: Command): void {
  const node = new Option(
    '--node <language>',
    'write a node for quorate test instead of a protocol',
  )
  const exercise = new Option(
    '--exercise <protocol>',
    'write an exercise with staged checks instead of a protocol',
  )
  const chain = new Option('--chain', 'write the rules of a blockchain instead of a protocol')
  const system = new Option('--system', 'write an HTTP server and its test instead of a protocol')
  const lock = new Option('--lock', 'write workers that share a lock, and their test')
  const example = new Option('--example <name>', 'start from this protocol or chain')
  program
    .command('new')
    .argument(
      '<name>',
      'name of the protocol, chain, system, node or exercise, such as my-protocol',
    )
    .addOption(chain.conflicts(['node', 'exercise']))
    .addOption(
      example.choices(exampleNames).argParser(exampleNamed).conflicts(['node', 'exercise']),
    )
    .addOption(system.conflicts(['chain', 'example', 'node', 'exercise']))
    .addOption(lock.conflicts(['system', 'chain', 'example', 'node', 'exercise']))
    .addOption(node.choices(Object.keys(nodeExtensions)))
    .addOption(exercise.choices(exerciseNames).conflicts('node'))
    .addHelpText('after', help)
    .action((name: string, options: NewFlags) => {
      if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name)) {
        const rule = 'only lowercase letters, digits and hyphens, such as my-protocol'
        throw new UsageError(`the name is '${name}': it must have ${rule}`)
      }
      if (options.exercise !== undefined) startExercise(name, options.exercise)
      else if (options.example !== undefined) writeExample(name, options.example, options.chain)
      else if (options.system) writeSystem(name)
      else if (options.lock) writeLock(name)
      else if (options.chain) writeChain(name, 'heaviest')
      else if (options.node === undefined) writeProtocol(name)
      else writeNode(name, options.node)
      process.exitCode = exitCodes.held
    })
}

/** Replaces commander's check of the choices, which suggests no similar name. */
function exampleNamed(name: string): string {
  if (exampleNames.includes(name)) return name
  const near = didYouMean(name, exampleNames)
  throw new InvalidArgumentError(`Allowed choices are ${exampleNames.join(', ')}${near}`)
}

function writeProtocol(name: string): void {
  const path = `${name}.ts`
  writeNewFile(path, protocolText(name))
  process.stdout.write(`Created ${path}. To model-check it:

  npx quorate check ./${path}

The check finds a violation, since this protocol has a flaw that you can fix.

To simulate it many times with crashes, message loss and partitions:

  npx quorate sweep ./${path} --chaos
`)
}

function writeExample(name: string, example: string, wantsChain = false): void {
  if (exampleChains.includes(example)) return writeChain(name, example)
  if (wantsChain) throw new UsageError(`the example ${example} is not a chain: leave out --chain`)
  const path = `${name}.ts`
  writeNewFile(path, exampleText('protocols', example, name))
  process.stdout.write(`Created ${path}. To model-check it:

  npx quorate check ./${path}

To watch it in the browser:

  npx quorate lab ./${path}
`)
}

function writeChain(name: string, example: string): void {
  const path = `${name}.ts`
  const text = exampleText('chains', example, name)
  writeNewFile(path, text)
  const next = text.includes('signAtMs')
    ? `To model-check it:\n\n  npx quorate check ./${path}`
    : `To see whether it keeps its pace, when cheating pays, and when a payment is safe:\n\n  npx quorate incentives ./${path}`
  process.stdout.write(`Created ${path}. To watch it in the browser:

  npx quorate lab ./${path}

${next}
`)
}

function writeSystem(name: string): void {
  const [system, server] = [`${name}.system.ts`, `${name}-server.ts`]
  const textOf = (file: string) =>
    readExample(`systems/register/${file}`)
      .replace('register.system.ts', system)
      .replace('server.ts', server)
  if (existsSync(server)) throw alreadyThere(server)
  writeNewFile(system, textOf('register.system.ts'))
  writeNewFile(server, textOf('server.ts'))
  process.stdout.write(`Created ${server} and ${system}. To test three such servers under faults:

  npx quorate test ./${system}

The test finds a violation, since the server has a flaw that you can fix.
`)
}

function writeLock(name: string): void {
  if (existsSync(name)) throw alreadyThere(name)
  mkdirSync(name)
  const system = `${name}/${name}.system.ts`
  const textOf = (file: string) => readExample(`systems/billing/${file}`)
  writeNewFile(system, textOf('billing.system.ts').replace('billing.system.ts', system))
  for (const file of ['worker.ts', 'locks.ts', 'ledger.ts'])
    writeNewFile(`${name}/${file}`, textOf(file))
  process.stdout.write(`Created the folder ${name}. To install the clients of etcd and Redis, and test the workers under faults:

  npm install etcd3 ioredis redlock@4
  npx quorate test ./${system}

The test finds a violation, since a worker that has lost the lock can still pay.
`)
}

function writeNode(name: string, language: Language): void {
  const extension = nodeExtensions[language]
  const path = `${name}.${extension}`
  const template = new URL(`./node-templates/node.${extension}`, import.meta.url)
  writeNewFile(path, readFileSync(template, 'utf8'))
  process.stdout.write(`Created ${path}. To test it:

  npx quorate test -w echo --bin ${path} --nodes 1 --for 10s

It also replicates a set, with a flaw. To find it:

  npx quorate test -w g-set --bin ${path} --nodes 3 --for 10s --faults partition
`)
}

function startExercise(name: string, exercise: ExerciseName): void {
  writeExercise(name, exercise)
  process.stdout.write(`Created the folder ${name}. Read ${name}/README.md, and write your node in ${name}/node.ts.
To check it, stage by stage:

  npx quorate check ./${name}
`)
}

function writeNewFile(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx', mode: text.startsWith('#!') ? 0o777 : 0o666 })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    throw alreadyThere(path)
  }
}

function alreadyThere(path: string): UsageError {
  return new UsageError(`there is a file ${path} already: choose another name`)
}

/** A file of `examples`, under another name. */
function exampleText(folder: 'protocols' | 'chains', example: string, name: string): string {
  return readExample(`${folder}/${example}.ts`).replace(/^ {2}name: '.*'/m, `  name: '${name}'`)
}

function readExample(path: string): string {
  // The examples are at the top of the package. The bundle is three folders below it, and this source file is four.
  const template = ['../../..', '../../../..']
    .map((root) => new URL(`${root}/examples/${path}`, import.meta.url))
    .find((url) => existsSync(url)) as URL
  return readFileSync(template, 'utf8')
}

/** The starter, under another name. */
function protocolText(name: string): string {
  const example = readFileSync(new URL('./first-come.ts', import.meta.url), 'utf8')
  const className = name.replace(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase())
  return example.replaceAll('FirstCome', className).replaceAll('first-come', name)
}
