/**
 * The reporter of `npm test`: failures in full, the totals, and the skipped tests.
 * With `--outputFile`, it also writes the report that CI reads, since Vitest's JSON report omits unhandled errors.
 * CI and the other tiers list why each test was skipped.
 */
import { writeFileSync } from 'node:fs'
import {
  DefaultReporter,
  type TestCase,
  type TestModule,
  type TestSpecification,
} from 'vitest/node'
import { longTag } from './long-tag.ts'
import type { FileReport, Report } from './results.ts'
import { quickTierLine, skipLines, skipsIn, type Test } from './skips.ts'
import { tierOf } from './test-files.ts'

declare module 'vitest' {
  interface TaskMeta {
    /** `tests/setup/each-file.ts` measures it. */
    processorSeconds?: number
  }
}

/** A terminal has Vitest's own live summary. A log gets a line at this interval. */
const progressIntervalMs = 60_000

export default class SummaryReporter extends DefaultReporter {
  #files = 0
  #finishedFiles = 0
  #progress: NodeJS.Timeout | undefined

  constructor() {
    super({ silent: 'passed-only' })
  }

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications)
    this.#files = specifications.length
    if (this.isTTY) return
    this.#progress = setInterval(() => {
      process.stderr.write(`${this.#finishedFiles} of ${this.#files} test files have run\n`)
    }, progressIntervalMs).unref()
  }

  override onTestModuleEnd(module: TestModule): void {
    this.#finishedFiles++
    super.onTestModuleEnd(module)
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module)
  }

  override onTestRunEnd(...args: Parameters<DefaultReporter['onTestRunEnd']>): void {
    clearInterval(this.#progress)
    super.onTestRunEnd(...args)
    const [modules, errors] = args
    const files = modules.map(fileReportOf)
    const { outputFile, testNamePattern } = this.ctx.config
    if (typeof outputFile === 'string') {
      writeFileSync(
        outputFile,
        JSON.stringify({ files, unhandledErrors: errors.length } satisfies Report),
      )
    }
    // A filter skips the other tests, and so does a file's failed hook.
    if (testNamePattern !== undefined) return
    const skips = files
      .filter(({ status }) => status !== 'failed')
      .flatMap(({ path, tests }) => skipsIn(path, tests))
    const isBrief = outputFile === undefined && files.every(({ path }) => tierOf(path) === 'test')
    for (const line of isBrief ? [quickTierLine(skips)] : skipLines(skips)) this.log(line)
    const others = files.reduce((total, { testsOfOtherTier }) => total + testsOfOtherTier, 0)
    if (others > 0)
      this.log(`Skipped ${others} of these files' tests, which belong to another tier`)
  }
}

function fileReportOf(module: TestModule): FileReport {
  const all = [...module.children.allTests()]
  const filter = module.project.config.tagsFilter
  // Vitest reports the tests that a project's filter leaves out as skipped.
  const own = all.filter(
    ({ tags }) => filter === undefined || tags.includes(longTag) === filter.includes(longTag),
  )
  return {
    path: module.moduleId,
    status: module.state(),
    tests: own.map(testOf),
    testsOfOtherTier: all.length - own.length,
    processorSeconds: module.meta().processorSeconds ?? 0,
  }
}

function testOf(test: TestCase): Test {
  const ancestorTitles: string[] = []
  for (let suite = test.parent; suite.type === 'suite'; suite = suite.parent) {
    ancestorTitles.unshift(suite.name)
  }
  const result = test.result()
  const error = result.errors?.[0]?.message?.split('\n')[0]
  const note = result.state === 'skipped' ? result.note : undefined
  return { status: result.state, title: test.name, ancestorTitles, error, note }
}
