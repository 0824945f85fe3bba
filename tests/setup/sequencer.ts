import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** Short files that run for a long time. */
const longRunning = /\/(install|storage-sweep|chaos|system-model)\.slow\.test\.ts$/

/** In a fresh clone, Vitest starts large files first. A long test that starts late leaves a core idle at the end. */
export class LongRunningFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (longRunning.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).toSorted((left, right) => rank(left) - rank(right))
  }
}
