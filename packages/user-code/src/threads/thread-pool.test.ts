import { describe, expect, onTestFinished, test } from 'vitest'
import { ThreadPool, ThreadsStopped } from './thread-pool.ts'

describe('a pool that stops its threads gracefully', () => {
  function poolOfOne() {
    const file = new URL('./testing/graceful-worker.ts', import.meta.url)
    const workerData = new Int32Array(new SharedArrayBuffer(4))
    const pool = new ThreadPool<string, string>(file, 1, { workerData, stopsGracefully: true })
    onTestFinished(() => pool.close())
    return { pool, cleanUps: () => Atomics.load(workerData, 0) }
  }

  test('waits for the clean-up when it closes', async () => {
    const { pool, cleanUps } = poolOfOne()
    expect(await pool.run('echo')).toBe('echo')
    await pool.close()
    expect(cleanUps()).toBe(1)
  })

  test('ignores the answer of an aborted task, and waits for the clean-up', async () => {
    const { pool, cleanUps } = poolOfOne()
    const aborting = new AbortController()
    const result = pool.run('wait', aborting.signal, () => aborting.abort())
    await expect(result).rejects.toThrow(ThreadsStopped)
    expect(cleanUps()).toBe(1)
  })

  test('reports a thread that exits during its task', async () => {
    await expect(poolOfOne().pool.run('exit')).rejects.toThrow('its thread ended with code 3')
  })
})
