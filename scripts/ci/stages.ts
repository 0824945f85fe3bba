/**
 * The stages of CI, which are the parts of the product.
 *
 * A path here is a folder if it ends in a slash, and otherwise the beginning of a file's path.
 */

interface Stage {
  readonly description: string
  /** Its code and its tests. A file belongs to the stage with the longest matching path. */
  readonly owns: readonly string[]
  /** What else its tests run or read. The layers below a folder need not be listed: see `changes.ts`. */
  readonly uses: readonly string[]
}

const foldersIn =
  (name: string) =>
  (...folders: string[]) =>
    folders.map((folder) => `packages/${name}/src/${folder}/`)
const core = foldersIn('core')
const cluster = foldersIn('cluster')
const engines = foldersIn('engines')
const cli = foldersIn('cli')
const commands = (...names: string[]) => names.map((name) => `packages/cli/src/commands/${name}.`)
const docsTests = (...names: string[]) =>
  names.map((name) => `packages/cli/src/docs-tests/${name}.`)

const sources = (...packages: string[]) => packages.map((name) => `packages/${name}/src/`)

/** The highest layer that the core's main entry point reaches. */
const library = core('diagram', 'recording', 'flp')
const everyCommand = [
  ...library,
  ...cluster('runtime'),
  ...engines('run'),
  'packages/engines/src/comparison/system-names.',
  ...cli('run'),
  'packages/engines/src/queue/redis-address.',
  'packages/cli/bin/',
  'packages/cli/src/commands/testing/',
]
/** A report can end with an address in the lab. */
const labAddresses = [
  ...engines('linearizable'),
  ...cli('lab'),
  'packages/lab/src/page/scenario/light-load.',
  'packages/lab/src/scenario-',
  'packages/lab/src/served-files.',
  'packages/lab/src/setting-texts.',
]
const designCommands = [
  ...everyCommand,
  ...labAddresses,
  ...engines('check', 'sweep', 'exercises'),
  ...cli('check', 'exercises'),
  ...commands('check', 'run', 'flp', 'sweep', 'replay', 'list', 'new', 'first-come'),
]
const serviceCommands = [
  ...everyCommand,
  ...sources('cluster'),
  ...engines('service'),
  ...cli('service', 'etcd'),
  ...commands('up', 'down', 'node', 'status', 'members', 'submit', 'key-values'),
  ...commands('backup', 'restore', 'recover', 'certificates', 'etcd'),
]
const testCommand = [
  ...everyCommand,
  ...labAddresses,
  ...core('user-systems'),
  ...engines('user-systems'),
  ...cli('user-systems'),
  ...commands('test'),
]
const wholeProduct = [
  ...sources('core', 'cluster', 'bitcoin', 'engines', 'lab', 'cli'),
  'packages/cli/bin/',
  'packages/lab/site/',
  'examples/',
]

/** It checks all files, so it runs whatever has changed. */
export const lintStage = 'lint'
/** It builds the site from all pages, and follows their links. */
export const manualStage = 'manual'

export const stages: { readonly [name: string]: Stage } = {
  [lintStage]: {
    description: 'lint, types and unused code',
    owns: ['lint/', 'scripts/ci/', 'scripts/complete-lock.', 'scripts/outside-data/download.'],
    uses: [],
  },
  protocols: {
    description: 'the built-in protocols, the simulator, the checkers and the model checker',
    owns: [...sources('core'), 'scripts/oracle', 'scripts/mutation', 'scripts/campaign'],
    uses: [...library, 'docs/scenario.schema.json', 'docs/questions/what-can-go-wrong.md'],
  },
  design: {
    description: "check, run, sweep and replay, users' protocols, and the exercises",
    owns: [
      ...engines('check', 'exercises', 'queue', 'run', 'sweep', 'user-files', 'worker'),
      ...cli('check', 'counterexample', 'exercises', 'flp', 'run', 'sweep', 'user-files'),
      ...commands('check', 'flp', 'replay', 'run', 'sweep', 'worker'),
      ...docsTests('lease-lock-tutorial'),
      'packages/cli/src/own-specification.',
      'packages/cli/src/standard-properties.',
    ],
    uses: [
      ...designCommands,
      ...engines('comparison'),
      ...commands('compare', 'lab'),
      // For `assertHeld`.
      ...core('user-systems'),
      'bench/bugs/',
      'examples/protocols/',
      'docs/lease-lock.md',
      'docs/protocol-reference.md',
      'docs/your-own-protocol.md',
    ],
  },
  'user-chains': {
    description: "users' chains, and their incentives",
    owns: [
      ...core('user-chains'),
      ...engines('user-chains'),
      ...cli('user-chains'),
      ...commands('incentives'),
      ...docsTests('chain-tutorial'),
    ],
    uses: [
      ...designCommands,
      ...serviceCommands,
      ...engines('comparison'),
      ...commands('compare'),
      'examples/chains/',
      'docs/your-own-chain.md',
    ],
  },
  comparison: {
    description: 'comparisons, placement and published results',
    owns: [
      ...core('comparison', 'reproduction'),
      ...engines('comparison', 'reproduction'),
      ...cli('comparison', 'reproduction'),
      ...commands('compare', 'reproduce'),
    ],
    uses: [...everyCommand, 'bench/bugs/', 'README.md', 'docs/book/trade-offs.md'],
  },
  'user-systems': {
    description: "tests of users' systems and programs",
    owns: [
      ...core('user-systems'),
      ...engines('user-systems'),
      ...cli('user-systems'),
      ...commands('test'),
      ...docsTests('server-tutorial', 'tutorial-page'),
    ],
    uses: [
      ...testCommand,
      ...cli('exercises'),
      ...commands('new'),
      'packages/cli/src/commands/node-templates/',
      'bench/nodes/',
      'examples/',
      'docs/testing/',
    ],
  },
  histories: {
    description: 'the checks of recorded histories',
    owns: [
      ...engines('linearizable', 'transactions'),
      ...cli('linearizable', 'transactions'),
      ...commands('linearizable', 'transactions'),
      ...docsTests('transactions-page'),
    ],
    uses: [...everyCommand, ...labAddresses, 'docs/questions/are-these-transactions-isolated.md'],
  },
  cluster: {
    description: "real nodes: storage, network, etcd's API and the client library",
    owns: sources('cluster'),
    uses: [...library, ...sources('cluster')],
  },
  replicas: {
    description: "replicas inside a user's program",
    owns: [
      ...cluster('replica'),
      'tests/replica-search/',
      ...docsTests('job-queue'),
      'examples/job-queue/',
    ],
    uses: [...testCommand, ...serviceCommands, ...commands('new')],
  },
  service: {
    description: 'the commands that run and use a replicated service',
    owns: [
      ...engines('chaos', 'etcd-snapshot', 'service'),
      ...cli('chaos', 'etcd', 'service'),
      ...commands('certificates', 'chaos', 'etcd', 'key-values', 'recover', 'restore'),
      ...commands('submit', 'up'),
      ...docsTests('library-pages', 'library-tls'),
    ],
    uses: [
      ...serviceCommands,
      'bench/bugs/',
      'deploy/',
      'examples/chains/',
      'README.md',
      'docs/service',
      'docs/protocol-reference.md',
    ],
  },
  bitcoin: {
    description: 'the regtest node',
    owns: [...sources('bitcoin'), ...cli('bitcoin', 'bitcoind'), ...commands('bitcoind')],
    uses: [
      ...everyCommand,
      ...cluster('network'),
      ...commands('bitcoin', 'bitcoin-cli'),
      'packages/bitcoin/clients/',
      'docs/bitcoin.md',
    ],
  },
  lab: {
    description: 'the lab and the book',
    owns: [...sources('lab'), 'packages/lab/site/', ...cli('lab'), ...commands('lab')],
    uses: [...designCommands, ...sources('lab'), 'docs/'],
  },
  commands: {
    description: 'what all commands share, and the starters of `new`',
    owns: [...sources('engines', 'cli'), 'packages/cli/bin/'],
    uses: wholeProduct,
  },
  [manualStage]: {
    description: "the manual's links, search and reference, and the commands that it prints",
    owns: ['packages/lab/src/site/', ...cli('docs-tests'), 'scripts/reference/'],
    uses: [
      ...wholeProduct,
      'docs/',
      'README.md',
      'ARCHITECTURE.md',
      'CHANGELOG.md',
      'CONTRIBUTING.md',
      'SECURITY.md',
    ],
  },
  releases: {
    description: 'the files, names and API of earlier releases',
    owns: ['tests/releases/', 'scripts/api/'],
    uses: [...wholeProduct, 'docs/reference/'],
  },
  package: {
    description: 'the packed packages, installed in new projects',
    owns: ['scripts/install.', 'scripts/pack-and-import.', 'scripts/testing/'],
    uses: [...wholeProduct, 'README.md', 'docs/install.md', 'docs/library.md'],
  },
  benchmarks: {
    description: 'the benchmarks, at a tiny size',
    owns: ['bench/'],
    uses: [...library, ...sources('cluster')],
  },
}

export const stageNames = Object.keys(stages)

/** The stage that owns a file, or undefined if no stage owns it. */
export function stageOf(file: string): string | undefined {
  const matches = Object.entries(stages).flatMap(([name, { owns }]) =>
    owns.filter((path) => file.startsWith(path)).map(({ length }) => ({ name, length })),
  )
  return matches.toSorted((left, right) => right.length - left.length)[0]?.name
}
