import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished } from 'vitest'
import type { Client } from '../../client/client.ts'
import { eventually } from '../../etcd/testing/eventually.ts'
import { bundleRelease, previousRelease } from '../../testing/earlier-release.ts'
import { bundledNode } from '../../testing/start-cluster.ts'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { Supervisor, type SupervisorOptions } from '../supervisor.ts'

export type Release = 'old' | 'new'
/** A flawed node gives each lease one second too much, so its store diverges. */
type Build = Release | `flawed ${Release}`

/** Writes a node program whose last word is the `Build` that it runs. */
async function programOfBothReleases(commit: string): Promise<URL> {
  const folder = temporaryDirectory()
  const old = await bundleRelease(commit, 'node-main.ts', folder)
  const program = join(folder, 'either.mjs')
  writeFileSync(
    program,
    `import { registerHooks } from 'node:module'
    const build = process.argv.pop()
    if (build.startsWith('flawed'))
      registerHooks({
        load(url, context, next) {
          const loaded = next(url, context)
          if (!url.startsWith('file:') || !loaded.source) return loaded
          const source = String(loaded.source).replace('leases.grant(ID, TTL,', 'leases.grant(ID, TTL + 1,')
          return { ...loaded, source }
        },
      })
    await import(build.endsWith('old') ? ${JSON.stringify(old)} : ${JSON.stringify(bundledNode)})`,
  )
  return pathToFileURL(program)
}

interface MixedClusterOptions extends Omit<SupervisorOptions, 'nodes' | 'program'> {
  /** What each node runs at first. */
  readonly builds: readonly Build[]
  /** The commit of the release `old` (default: the previous release). */
  readonly commit?: string
}

/** A cluster of real processes, each of which runs either an earlier release or this version. */
export class MixedCluster {
  readonly supervisor: Supervisor
  readonly client: Client
  readonly #builds: Build[]

  /** The cluster stops after the test. */
  static async start(given: MixedClusterOptions): Promise<MixedCluster> {
    const { commit = previousRelease, builds: initial, flags, ...options } = given
    const builds = [...initial]
    const supervisor = await Supervisor.start({
      ...options,
      nodes: builds.length,
      program: await programOfBothReleases(commit),
      flags: (node) => [...(flags?.(node) ?? []), builds[node] as Build],
    })
    return new MixedCluster(supervisor, builds)
  }

  private constructor(supervisor: Supervisor, builds: Build[]) {
    this.supervisor = supervisor
    this.client = supervisor.connect({ timeoutMs: 60_000 })
    this.#builds = builds
    onTestFinished(async () => {
      await this.client.close()
      await supervisor.stop()
    })
  }

  async restartAs(node: number, build: Build): Promise<void> {
    await this.supervisor.stopNode(node)
    this.#builds[node] = build
    await this.supervisor.startNode(node)
  }

  async leader(): Promise<number> {
    const statuses = await this.client.status()
    return statuses.findIndex((node) => node.error === undefined && node.isLeader)
  }

  /** The number in the name of the oldest snapshot that a node still has, or 0. */
  oldestSnapshotOf(node: number): number {
    const names = readdirSync(this.supervisor.directoryOf(node))
    return Number(names.find((name) => /^snapshot-\d+$/.test(name))?.split('-')[1] ?? 0)
  }

  async voters(): Promise<number> {
    return (await this.client.members()).filter(({ isLearner }) => !isLearner).length
  }

  async expectEqualHashes(): Promise<void> {
    const { revision } = await this.client.put('marker', '')
    const hashOf = async (endpoint: string) => {
      const request = { method: 'POST', body: JSON.stringify({ revision }) }
      const response = await fetch(`http://${endpoint}/v3/maintenance/hashkv`, request)
      expect(response.status).toBe(200)
      return ((await response.json()) as { hash: number }).hash
    }
    const hashes = await eventually(() => Promise.all(this.supervisor.endpoints.map(hashOf)))
    expect(new Set(hashes).size).toBe(1)
  }

  /** Waits until the node has compared its store since it started, and a majority had the same hash. */
  async expectAgreementAt(node: number): Promise<void> {
    await eventually(async () => {
      const response = await fetch(`http://${this.supervisor.endpoints[node]}/metrics`)
      expect(await response.text()).toMatch(/^quorate_store_comparisons_agreed_total [1-9]/m)
    })
  }
}
