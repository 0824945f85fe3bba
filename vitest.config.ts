import { join } from 'node:path'
import { defineConfig, type TestProjectConfiguration } from 'vitest/config'
import { BaseSequencer, type ProjectConfig, type TestSpecification } from 'vitest/node'

/** Packages import each other's TypeScript sources; see CONTRIBUTING.md, "No build step". */
const conditions = ['quorate-source']

// Tests start hundreds of processes. With this, Node.js compiles each module only once.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/node')

export const testFiles = ['packages/*/{src,bin}/**/*.test.ts', '{bench,scripts,lint}/**/*.test.ts']

/** Files that start many processes, a browser or a server, or that go through every protocol. */
const slowFiles = [
  'scripts/{install,mutation/mutation,api/snapshot,reference/reference}',
  'scripts/oracles/*.oracle',
  'bench/{main,calibration/calibration}',
  'packages/lab/src/{page,first-visit,site/site,book/book}',
  'packages/bitcoin/src/{p2p/bcoin,explorer/explorer,esplora/bdk}',
  'packages/cli/src/{commands/*,engines,exercises/*,sweep/redis-link,service/*-page*,docs-tests/{chain-tutorial,job-queue,library-pages,printed-commands,readme,tutorial-page},main}',
  'packages/cli/src/{counterexample/replay-counterexample,releases/*}',
  'packages/engines/src/{check/depth-first-threads,sweep/bullmq/*}',
  'packages/cli/src/node-programs/{examples,orphans,sample-nodes,search}',
  'packages/engines/src/{node-programs/power-loss,sweep/run-threads}',
  'packages/core/src/{model-checker/deep/trials,checkers/linearizability/recorded-histories}',
  'packages/cli/src/{user-files/sweep-evidence,docs-tests/library-tls}',
  'packages/cluster/src/{host/process-host.conformance,network/transport,members/cluster-members}',
  'packages/cluster/src/{supervisor/supervisor.*,etcd/differential,etcd/kubernetes}',
  'packages/core/src/{conformance/protocols,experiments/campaign,model-checker/models/reference-models}',
  'packages/core/src/protocols/**/*.mutants',
  'packages/core/src/checkers/transactions/recorded-histories',
  'packages/cli/src/docs-tests/transactions-page',
  'packages/cli/src/user-files/{changing-code,protocol-errors,user-protocol}',
  'packages/engines/src/node-programs/virtual/{adapters,*/*-adapter,go/*}',
  'packages/cluster/src/{node/{embedded-node,repair,survivor},members/{emptied-members,joined-directory,unanimous-*},server/client-port,client/one-proposer}',
  'packages/cluster/src/{client/client,replica/{machine/supervision,operations,replica}}',
  'packages/cluster/src/etcd/{lessor,methods/snapshot,large-sizes,etcd-3.6}',
  'packages/cluster/src/{client/quorum-channel,storage/write-ahead-log,supervisor/node-process}',
  'packages/core/src/{checkers/*/against-brute-force,protocols/multi-paxos/partial-cuts}',
  'packages/lab/src/{worker/recording-job,page/every-protocol}',
  'packages/cli/src/{run/library-call,standard-properties}',
  'packages/bitcoin/src/electrum/debian-electrum',
  // Quick, but it needs a process of its own: it registers a protocol under a name that is taken.
  'packages/core/src/user-protocols/define-protocol',
].map((name) => `${name}.test.ts`)

/** Files that search many states or seeds. */
const searchFiles = [
  'conformance/declared-model',
  '{comparison/{comparison,place,region-loss,throughput,*-figures},experiments/verdict/broken-assumptions,reproduction/nakamoto/mining-measurements}',
  'model-checker/{nakamoto-forks,partial-order/partial-order,symmetry/symmetry}',
  '{flp/demonstration,causality/run-order,incentives/{search,against-simulator}}',
  'model-checker/{model-checker,deep/deep-search,search/{depth-first,commuting-on-stack}}',
  'checkers/transactions/search/{disjoint-parts,level-search}',
  'experiments/{clients/listed-steps,shrinking/shrinking,fast-path,triggered-faults,store/{emptied-members,store-workload}}',
  '{diagram/abridged-text,protocols/presentation}',
  'protocols/**/{*.exploration,*.world,*.schedules,crashes,power-cuts}',
].map((name) => `packages/core/src/${name}.test.ts`)

/** They import the book's figures, whose JSX and style sheets Node.js cannot load itself. */
export const chapterFiles = ['packages/lab/src/book/{chapters,landing}/**/*.test.ts']

/** The slowest files, in descending order of duration. */
const slowestFiles = [
  'bench/main',
  'scripts/install',
  'packages/lab/src/page',
  'packages/cli/src/commands/chaos',
  'packages/cli/src/node-programs/examples',
  'packages/cli/src/node-programs/sample-nodes',
  'packages/lab/src/book/book',
  'packages/core/src/conformance/protocols',
  'packages/cli/src/docs-tests/printed-commands',
  'packages/core/src/experiments/campaign',
  'bench/calibration/calibration',
  'scripts/oracles/gasper.oracle',
  'scripts/reference/reference',
].map((name) => `${name}.test.ts`)

/**
 * Starts the slowest files first, so that no worker is idle at the end. In a fresh clone, Vitest knows no
 * durations and sorts by file size, but most of these files are small.
 */
class SlowestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const slowest = slowestFiles.flatMap((name) =>
      files.filter(({ moduleId }) => moduleId.endsWith(`/${name}`)),
    )
    return [...new Set([...slowest, ...(await super.sort(files))])]
  }
}

export const testOptions = {
  setupFiles: ['vitest.seed.ts'],
  // A guard against what never ends; a busy machine may take ten times as long as a quiet one.
  testTimeout: 180_000,
  hookTimeout: 180_000,
  // Node.js loads the sources itself, as it does for users.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  pool: 'forks',
  // Also for the threads and processes that tests start with `process.execArgv`.
  execArgv: conditions.map((condition) => `--conditions=${condition}`),
  maxWorkers: 2,
}

/**
 * Many slow tests wait for elections, timeouts and other processes, so it takes a third worker to keep two cores
 * busy. Vitest needs a separate group for another number of workers.
 */
const slowOptions = { ...testOptions, maxWorkers: 3, sequence: { groupOrder: 1 } }

/** The project for `chapterFiles`, which Vite loads. */
export function bookProject(options: ProjectConfig): TestProjectConfiguration {
  return {
    extends: false,
    ssr: { resolve: { conditions } },
    test: {
      ...options,
      name: 'book',
      experimental: { viteModuleRunner: true },
      server: { deps: { external: [/packages.core/] } },
    },
  }
}

export default defineConfig({
  test: {
    globalSetup: ['vitest.bundle.ts'],
    sequence: { sequencer: SlowestFirstSequencer },
    projects: [
      // These files share their processes, since loading the sources takes longer than most of them.
      {
        extends: false,
        test: {
          ...testOptions,
          name: 'quick',
          include: testFiles,
          exclude: [...slowFiles, ...searchFiles, ...chapterFiles, '**/node_modules/**'],
          isolate: false,
        },
      },
      bookProject({ ...testOptions, include: chapterFiles, isolate: false }),
      { extends: false, test: { ...slowOptions, name: 'slow', include: slowFiles } },
      { extends: false, test: { ...slowOptions, name: 'searches', include: searchFiles } },
    ],
  },
})
