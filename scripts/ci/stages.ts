/**
 * The stages of CI, which are the parts of the product.
 *
 * A path here is a folder if it ends in a slash, and otherwise the beginning of a file's path.
 */
import { entryPoints } from '../entry-points.js'

interface Stage {
  readonly description: string
  /** Its code and its tests. A file belongs to the stage with the longest matching path. */
  readonly owns: readonly string[]
  /**
   * What else its tests run or read. A folder also includes the shared code in the layers below it. It does not include
   * a subfolder that has another owner, or the `testing` folder of another stage's own code.
   */
  readonly uses: readonly string[]
  /** Its tests run or read all of the product's code. */
  readonly usesAllCode?: true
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

const sources = (...names: string[]) => names.map((name) => `packages/${name}/src/`)
const packages = ['core', 'cluster', 'bitcoin', 'engines', 'lab', 'cli']

/** The product's code, and the examples that it ships. */
export const allCode = [
  ...sources(...packages),
  'packages/cli/bin/',
  'packages/lab/site/',
  'examples/',
]

const simulations = [
  ...core('experiments', 'protocols', 'user-chains', 'diagram', 'explanation'),
  'packages/core/src/reproduction/nakamoto/double-spend-formulas.',
]
const everyCommand = [
  ...simulations,
  ...cluster('runtime'),
  ...engines('run', 'user-files'),
  ...cli('run', 'user-files'),
  'packages/cli/bin/',
  'packages/cli/src/commands.',
  'packages/cli/src/commands/testing/',
]
/** A report can end with an address in the lab. */
const labAddresses = [
  ...core('recording'),
  ...engines('linearizable'),
  ...cli('lab'),
  'packages/lab/src/example-coin.',
  'packages/lab/src/page/scenario/light-load.',
  'packages/lab/src/scenario-',
  'packages/lab/src/served-files.',
  'packages/lab/src/setting-texts.',
  'packages/lab/src/transaction-history.',
]
const designCommands = [
  ...everyCommand,
  ...labAddresses,
  ...core('flp', 'sweep'),
  ...engines('check', 'exercises', 'queue', 'sweep'),
  ...cli('check', 'counterexample', 'exercises', 'flp', 'sweep'),
  ...commands('check', 'run', 'flp', 'sweep', 'replay', 'list', 'new', 'first-come'),
]
const compareCommand = [
  ...core('comparison'),
  ...engines('comparison'),
  ...cli('comparison'),
  ...commands('compare'),
]
const serviceCommands = [
  ...everyCommand,
  ...sources('cluster', 'bitcoin'),
  ...engines('etcd-snapshot', 'service'),
  'packages/engines/src/chaos/link-proxy.ts',
  'packages/engines/src/chaos/proxied-links.ts',
  ...cli('service', 'etcd', 'bitcoin', 'bitcoin-network'),
  ...commands('up', 'down', 'node', 'status', 'members', 'submit', 'key-values'),
  ...commands('backup', 'restore', 'recover', 'certificates', 'etcd'),
]
const testCommand = [
  ...everyCommand,
  ...labAddresses,
  ...core('user-systems'),
  ...engines('transactions', 'user-systems'),
  ...cli('counterexample', 'user-systems'),
  ...commands('test'),
]
const doubleSpending = [
  ...core('user-chains/double-spend'),
  'packages/core/src/user-chains/incentives/retarget-probe.',
  'packages/core/src/user-chains/incentives/timestamp-patterns.',
]
const incentivesCode = [
  ...doubleSpending,
  ...core('user-chains/incentives'),
  ...engines('user-chains'),
  ...cli('user-chains'),
  ...commands('incentives'),
]

/** The linters check all files, so their stage runs whatever has changed. */
export const lintStage = 'lint'
/** The manual's stage builds the site from all pages, and follows their links. */
export const manualStage = 'manual'

/**
 * The tests of the installed package take minutes, and run the same code as the other stages. So their stage lists only
 * the code that decides how the product is packed, started and loaded.
 */
export const packageStage = 'package'

export const stages: { readonly [name: string]: Stage } = {
  [lintStage]: {
    description: 'lint, types and unused code',
    owns: [
      'lint/',
      'scripts/ci/',
      'scripts/complete-lock.',
      'scripts/outside-data/download.',
      '.oxlintrc.json',
      'biome.json',
      'knip.json',
      'ruff.toml',
      ...packages.map((name) => `packages/${name}/layers.json`),
    ],
    uses: [],
  },
  simulator: {
    description: 'the simulator, the model checker, the checkers and the state machines',
    owns: sources('core'),
    uses: [
      ...simulations,
      ...core('recording', 'sweep', 'user-chains/testing'),
      ...doubleSpending,
      'docs/scenario.schema.json',
      'docs/reference/faults.md',
    ],
  },
  protocols: {
    description: 'the built-in protocols, their planted bugs and their reference models',
    owns: [
      ...core('protocols', 'conformance'),
      'scripts/oracle',
      'scripts/mutation',
      'scripts/campaign',
    ],
    uses: simulations,
  },
  run: {
    description: 'the commands run, replay, sweep and worker',
    owns: [
      ...core('sweep'),
      ...engines('queue', 'run', 'sweep', 'worker'),
      ...cli('run', 'sweep'),
      ...commands('replay', 'run', 'sweep', 'worker'),
    ],
    uses: [
      ...designCommands,
      'bench/bugs/',
      'examples/protocols/',
      'packages/lab/src/worker/whole-run.',
    ],
  },
  check: {
    description: 'the commands check and flp',
    owns: [
      ...core('flp'),
      ...engines('check'),
      ...cli('check', 'counterexample', 'flp'),
      ...commands('check', 'flp'),
      'tests/claims/',
      'tests/textbook/',
    ],
    uses: [
      ...designCommands,
      ...doubleSpending,
      // For `assertHeld`.
      ...core('user-systems'),
      ...engines('user-systems'),
      'bench/bugs/',
      'examples/chains/',
      'examples/protocols/',
    ],
  },
  'user-protocols': {
    description: "users' protocols and specifications, and how their files are loaded",
    owns: [...engines('user-files'), ...cli('user-files'), ...docsTests('lease-lock-tutorial')],
    uses: [
      ...designCommands,
      ...compareCommand,
      ...engines('service', 'worker'),
      ...commands('lab', 'worker'),
      'bench/bugs/',
      'examples/protocols/',
      'docs/design/lease-lock.md',
      'docs/reference/protocol-definition.md',
      'docs/design/first-protocol.md',
    ],
  },
  exercises: {
    description: 'the exercises',
    owns: [...engines('exercises'), ...cli('exercises')],
    uses: designCommands,
  },
  'user-chains': {
    description: "users' chains, from their rules to a network of real nodes",
    owns: [...core('user-chains'), ...docsTests('chain-tutorial')],
    uses: [
      ...designCommands,
      ...compareCommand,
      ...serviceCommands,
      ...incentivesCode,
      'examples/chains/',
      'docs/design/blockchain.md',
    ],
  },
  incentives: {
    description: "the search for attacks on users' chains",
    owns: [...incentivesCode, 'tests/chains/'],
    uses: [
      ...designCommands,
      ...compareCommand,
      ...core('reproduction', 'user-chains/testing'),
      'examples/chains/',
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
    uses: [
      ...designCommands,
      'packages/lab/src/index.',
      'bench/bugs/',
      'README.md',
      'docs/book/trade-offs.md',
      'docs/design/compare.md',
    ],
  },
  'user-systems': {
    description: "tests of users' systems and programs",
    owns: [
      ...core('user-systems'),
      ...engines('user-systems'),
      ...cli('user-systems'),
      ...commands('test'),
      ...docsTests('lock-tutorial', 'server-tutorial', 'tutorial-page'),
      'tests/service-verdicts/',
      'tests/typescript-projects/',
    ],
    uses: [
      ...testCommand,
      // The ready role etcd is the store.
      ...sources('cluster'),
      ...cli('exercises'),
      ...commands('new'),
      'packages/cli/src/commands/node-templates/',
      'bench/nodes/',
      'examples/',
      'docs/reference/programs.md',
      'docs/test/any-language.md',
      'docs/test/locks.md',
      'docs/test/node-server.md',
    ],
  },
  locks: {
    description: 'failures of locks and elections on real etcd and Redis, without the simulator',
    owns: ['tests/locks/'],
    uses: ['packages/cluster/src/runtime/free-ports.', ...core('base')],
  },
  histories: {
    description: 'the checks of recorded histories',
    owns: [
      ...engines('linearizable', 'transactions'),
      ...cli('linearizable', 'transactions'),
      ...commands('linearizable', 'transactions'),
      ...docsTests('transactions-page', 'testing/postgres-server'),
    ],
    uses: [
      ...everyCommand,
      ...labAddresses,
      'docs/test/histories.md',
      'examples/postgres-history/',
    ],
  },
  cluster: {
    description: "real nodes: storage, network, etcd's API and the client library",
    owns: sources('cluster'),
    uses: [
      ...simulations,
      ...core('conformance/testing'),
      ...sources('cluster'),
      'packages/cluster/src/replica/member-options.',
    ],
  },
  replicas: {
    description: "replicas inside a user's program",
    owns: [
      ...cluster('replica'),
      'tests/changed-code/',
      'tests/replica-search/',
      'tests/runbook-sequences/',
      'tests/storage-sweep/',
      'packages/cluster/src/members/directories-and-flags.',
      'packages/engines/src/user-systems/systems/examples.',
      ...docsTests('job-queue', 'library-tls'),
      'examples/job-queue/',
    ],
    uses: [
      ...testCommand,
      ...serviceCommands,
      ...cli('exercises'),
      ...commands('new'),
      'examples/systems/',
    ],
  },
  service: {
    description: 'the commands that run and use a replicated service',
    owns: [
      ...engines('chaos', 'etcd-snapshot', 'service'),
      ...cli('chaos', 'etcd', 'service'),
      ...commands('certificates', 'chaos', 'etcd', 'key-values', 'recover', 'restore'),
      ...commands('submit', 'up'),
      ...docsTests('library-pages'),
    ],
    uses: [
      ...serviceCommands,
      ...doubleSpending,
      ...cluster('replica'),
      ...engines('linearizable'),
      ...cli('linearizable'),
      'bench/bugs/',
      'deploy/',
      'examples/chains/',
      'README.md',
      'docs/run/',
      'docs/reference/etcd.md',
      'docs/reference/protocol-definition.md',
    ],
  },
  bitcoin: {
    description: 'the regtest node and private Bitcoin networks',
    owns: [
      ...sources('bitcoin'),
      ...cli('bitcoin', 'bitcoind'),
      ...commands('bitcoind'),
      'scripts/oracles/btcd-judge/',
      'tests/payment-faults/',
    ],
    uses: [
      ...everyCommand,
      ...core('conformance/testing'),
      ...cluster('network'),
      'packages/engines/src/service/cluster-folder.ts',
      ...cli('bitcoin-network'),
      ...commands('bitcoin', 'bitcoin-cli'),
      'packages/lab/src/testing/chromium.ts',
      'packages/bitcoin/clients/',
      'docs/test/bitcoin-wallet.md',
    ],
  },
  lab: {
    description: 'the lab and the book',
    owns: [...sources('lab'), 'packages/lab/site/', ...cli('lab'), ...commands('lab')],
    uses: [
      ...designCommands,
      ...core('reproduction', 'user-chains/incentives'),
      ...doubleSpending,
      ...engines('service'),
      ...sources('lab'),
      'packages/lab/src/site/',
      'examples/chains/',
      'docs/',
    ],
  },
  commands: {
    description: 'what all commands share, the starters of `new`, and `up bitcoin`',
    owns: [...sources('engines', 'cli'), ...cli('bitcoin-network'), 'packages/cli/bin/'],
    uses: [],
    usesAllCode: true,
  },
  rewrites: {
    description:
      "the same verdicts for users' programs that are renamed, reworded, split or minified",
    owns: ['tests/rewrites/'],
    uses: [],
    usesAllCode: true,
  },
  [manualStage]: {
    description: "the manual's links, search and reference, and the commands that it prints",
    owns: ['packages/lab/src/site/', ...cli('docs-tests'), 'scripts/reference/'],
    uses: [
      'docs/',
      'README.md',
      'ARCHITECTURE.md',
      'CHANGELOG.md',
      'CONTRIBUTING.md',
      'SECURITY.md',
      'bench/README.md',
      'deploy/README.md',
      'packages/bitcoin/README.md',
      'packages/lab/README.md',
    ],
    usesAllCode: true,
  },
  releases: {
    description: 'the files of earlier releases, and the public API',
    owns: ['tests/releases/', 'scripts/api/'],
    uses: ['scripts/reference/'],
    usesAllCode: true,
  },
  [packageStage]: {
    description: 'the packed packages, installed in new projects',
    owns: ['scripts/install.', 'scripts/pack-and-import.', 'scripts/testing/'],
    uses: [
      ...packages.map((name) => `packages/${name}/src/index.`),
      ...entryPoints.map(({ source }) => `packages/${source}`),
      'packages/cli/bin/',
      'packages/cli/src/library/',
      'packages/core/src/base/realms.',
      'packages/cli/src/commands.',
      ...cli('lab'),
      ...engines('process', 'user-files', 'user-systems/virtual/javascript'),
      'packages/cluster/src/runtime/sibling-module.',
      'packages/cluster/src/supervisor/node-process.',
      'packages/lab/site/',
      'examples/',
      ...commands('new', 'first-come'),
      'packages/cli/src/commands/node-templates/',
      'README.md',
      'docs/install.md',
      'docs/design/simulate.md',
    ],
  },
  benchmarks: {
    description: 'the benchmarks, at a tiny size',
    owns: ['bench/'],
    uses: [],
    usesAllCode: true,
  },
}

export const stageNames = Object.keys(stages)

const ownersByLongestPath = Object.entries(stages)
  .flatMap(([name, { owns }]) => owns.map((path) => ({ name, path })))
  .toSorted((left, right) => right.path.length - left.path.length)

/** The stage that owns a file, or undefined if no stage owns it. */
export function stageOf(file: string): string | undefined {
  return ownersByLongestPath.find(({ path }) => file.startsWith(path))?.name
}
