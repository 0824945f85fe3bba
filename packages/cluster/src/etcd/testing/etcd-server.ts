import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/operating-system/free-ports'

/** Undefined if etcd is not installed. */
export function installedEtcdVersion(): string | undefined {
  return /Version: (\S+)/.exec(String(spawnSync('etcd', ['--version']).stdout))?.[1]
}

/** Starts a cluster of the real etcd on this machine, and returns once it is healthy. */
export async function startEtcd(nodes: number, flags: readonly string[] = []) {
  const urls = (await freePorts(2 * nodes)).map((port) => `http://127.0.0.1:${port}`)
  const peers = urls.splice(nodes)
  const directory = mkdtempSync(join(tmpdir(), 'quorate-etcd-'))
  const children = new Map<number, ChildProcess>()
  const startNode = async (node: number) => {
    const own = [
      `--name=n${node}`,
      `--data-dir=${join(directory, String(node))}`,
      `--listen-client-urls=${urls[node]}`,
      `--advertise-client-urls=${urls[node]}`,
      `--listen-peer-urls=${peers[node]}`,
      `--initial-advertise-peer-urls=${peers[node]}`,
      `--initial-cluster=${peers.map((url, id) => `n${id}=${url}`).join()}`,
    ]
    const child = spawn('etcd', [...own, ...flags], { stdio: 'ignore' })
    children.set(
      node,
      child.on('exit', () => children.delete(node)),
    )
    while (!(await fetch(`${urls[node]}/health`).catch(() => undefined))?.ok) {
      if (!children.has(node)) throw new Error(`etcd ended with ${child.exitCode}`)
      await sleep(20)
    }
  }
  const kill = async (node: number) => {
    const child = children.get(node)
    if (child?.kill('SIGKILL')) await once(child, 'exit')
  }
  const stop = async () => {
    await Promise.all(urls.map((_, node) => kill(node)))
    rmSync(directory, { recursive: true, force: true })
  }
  await Promise.all(urls.map((_, node) => startNode(node))).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  return { urls, startNode, kill, stop, processOf: (node: number) => children.get(node)?.pid }
}
