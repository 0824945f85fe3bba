import { matchesGlob } from 'node:path'
import { defineConfig } from 'vitest/config'
import { slotNumbered } from './scripts/testing/slots.ts'
import { bookProject, chapterFiles, testFiles, testOptions } from './vitest.config.ts'

const slot = process.env.QUORATE_TEST_SLOT
const files = slot
  ? [...slotNumbered(slot).files]
  : [...testFiles, '{packages,bench,scripts}/**/*.campaign.ts']
const chapters = slot
  ? files.filter((file) => chapterFiles.some((glob) => matchesGlob(file, glob)))
  : chapterFiles

const options = {
  ...testOptions,
  env: { QUORATE_LONG_TESTS: '1' },
  testTimeout: 3_600_000,
  // With one worker, no other test can delay the report of a failure beyond CI's time limit.
  ...(slot && { setupFiles: [...testOptions.setupFiles, 'vitest.slot.ts'], maxWorkers: 1 }),
}

/**
 * `npm run campaign:conformance`: every test, with what takes too long for every change. Such a test asks for
 * `QUORATE_LONG_TESTS`, or stands in a file named `*.campaign.ts`. `QUORATE_TEST_SLOT` selects one of CI's slots.
 */
export default defineConfig({
  test: {
    globalSetup: ['vitest.bundle.ts'],
    projects: [
      {
        extends: false,
        test: {
          ...options,
          name: 'long',
          include: files,
          exclude: [...chapterFiles, '**/node_modules/**'],
        },
      },
      bookProject({ ...options, include: chapters }),
    ],
  },
})
