import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import type { TestResult } from '@quorate/system-tester/job/test-document'
import { type Result, start } from '../../testing/command.ts'

const examples = join(import.meta.dirname, '../../../../../examples/systems')

/** @param name the path within `examples/systems`, without `.system.ts` */
export function runExample(
  name: string,
  env: Record<string, string>,
  flags: readonly string[],
): Promise<Result> {
  return start(['test', join(examples, `${name}.system.ts`), ...flags], env, temporaryFolder())
    .result
}

export async function testExample(
  name: string,
  env: Record<string, string>,
  flags: readonly string[] = [],
): Promise<TestResult> {
  const { stdout, stderr } = await runExample(name, env, [...flags, '--json'])
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout) as TestResult
}
