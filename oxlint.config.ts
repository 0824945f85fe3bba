import { defineConfig } from 'oxlint'
import portable from './tsconfig.portable.json' with { type: 'json' }

const tests = ['**/*.test.ts', '**/testing/**']

/** The code that must give the same results on every machine, and in a browser. */
const portableFiles = portable.include.map((path) =>
  path.includes('.') ? path : `${path}/**/*.ts`,
)

const outsideImport = {
  regex: '^([^.#@]|@[^q])',
  message: 'Portable code has no outside dependencies.',
}

function restricted<Key extends string>(key: Key, names: string[], message: string) {
  return names.map((name) => ({ [key]: name, message }) as Record<Key | 'message', string>)
}

export default defineConfig({
  plugins: ['eslint', 'typescript', 'unicorn', 'oxc', 'import'],
  jsPlugins: [
    './lint/determinism.ts',
    './lint/error-text.ts',
    './lint/layers.ts',
    './lint/vocabulary.ts',
    './lint/long-lists.ts',
    './lint/packages.ts',
    './lint/realms.ts',
    './lint/verdicts.ts',
  ],
  options: {
    typeAware: true,
    denyWarnings: true,
    reportUnusedDisableDirectives: 'warn',
  },
  ignorePatterns: ['**/dist/**', 'tests/releases/testing/*.*.*/exercises/**'],
  rules: {
    'typescript/no-floating-promises': 'error',
    'typescript/no-misused-promises': 'error',
    'typescript/await-thenable': 'error',
    'typescript/switch-exhaustiveness-check': [
      'error',
      {
        considerDefaultExhaustiveForUnions: true,
      },
    ],
    'typescript/only-throw-error': 'error',
    'import/no-cycle': ['error', { ignoreTypes: false }],
    'import/no-self-import': 'error',
    // Also found by Biome or by tsc.
    'no-unused-vars': 'off',
    'typescript/no-unsafe-declaration-merging': 'off',
    // A codec's functions are fields that use no "this"; constants are written as published.
    'typescript/unbound-method': 'off',
    'typescript/no-misused-spread': 'off',
    'no-loss-of-precision': 'off',
    'unicorn/no-new-array': 'off',
  },
  overrides: [
    {
      // A protocol's class calls functions in the files beside it, and they take that class as a parameter.
      files: ['packages/protocols/src/*/**'],
      excludeFiles: [
        'packages/protocols/src/{bft-log,chains,conformance,members,testing,define-protocol}/**',
      ],
      rules: { 'import/no-cycle': ['error', { ignoreTypes: true }] },
    },
    {
      files: ['**/*.{js,ts,tsx}'],
      excludeFiles: ['packages/primitives/src/removed-members.ts', 'lint/retired-words*'],
      rules: {
        'vocabulary/no-retired-words': 'error',
      },
    },
    {
      files: ['packages/*/src/**/*.{ts,tsx}'],
      excludeFiles: tests,
      rules: {
        'layers/only-from-below': 'error',
        'packages/only-dependencies': 'error',
      },
    },
    {
      files: ['packages/*/src/**/*.{ts,tsx}'],
      excludeFiles: ['**/*.test.{ts,tsx}', '**/testing/**'],
      rules: { 'error-text/no-matching': 'error' },
    },
    {
      files: ['packages/*/src/**/*.ts', 'scripts/**/*.ts', 'bench/**/*.ts'],
      excludeFiles: tests,
      rules: {
        'long-lists/no-spread': 'error',
      },
    },
    {
      files: ['packages/*/src/**/*.ts'],
      excludeFiles: [
        'packages/{bitcoin,lab}/**',
        ...tests,
        'packages/protocol-api/src/contract/verdict.ts',
      ],
      rules: { 'verdicts/no-held': 'error' },
    },
    {
      files: portableFiles,
      excludeFiles: [...tests, 'packages/primitives/src/realms.ts'],
      rules: { 'realms/no-instanceof': 'error' },
    },
    {
      files: portableFiles,
      excludeFiles: tests,
      rules: {
        'quorate/exact-math-only': 'error',
        'no-restricted-globals': [
          'error',
          ...restricted(
            'name',
            ['Date', 'performance'],
            'Time comes from the host alone: use host.now().',
          ),
          ...restricted(
            'name',
            [
              'setTimeout',
              'setInterval',
              'setImmediate',
              'clearTimeout',
              'clearInterval',
              'clearImmediate',
              'queueMicrotask',
            ],
            'Timers come from the host alone: use host.setTimer().',
          ),
          ...restricted(
            'name',
            ['crypto'],
            'Randomness, hashes and signatures come from the host alone.',
          ),
          ...restricted(
            'name',
            ['console'],
            'Portable code prints nothing: return a value or call the host.',
          ),
          ...restricted('name', ['Intl'], 'Its result depends on the engine and the locale.'),
          ...restricted(
            'name',
            ['globalThis', 'window', 'self', 'process', 'fetch', 'eval', 'Function'],
            'Portable code reaches nothing outside its host.',
          ),
          ...restricted(
            'name',
            ['WeakRef', 'FinalizationRegistry', 'SharedArrayBuffer', 'Atomics'],
            "What it shows depends on the engine's timing.",
          ),
        ],
        'no-restricted-properties': [
          'error',
          ...restricted(
            'property',
            ['localeCompare', 'toLocaleString', 'toLocaleUpperCase', 'toLocaleLowerCase'],
            'Its result depends on the locale: compare code units with < and >.',
          ),
        ],
        'no-restricted-imports': ['error', { patterns: [outsideImport] }],
      },
    },
    {
      files: ['packages/simulator/src/simulation/**/*.ts'],
      excludeFiles: tests,
      rules: {
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              outsideImport,
              { regex: '^@quorate/protocols', message: 'A host knows no protocol.' },
            ],
          },
        ],
      },
    },
    {
      files: ['packages/{protocols,state-machines}/src/**/*.ts'],
      excludeFiles: ['packages/protocols/src/{members,define-protocol}/**', ...tests],
      rules: {
        'quorate/plain-state': 'error',
      },
    },
    {
      files: ['scripts/**/*.ts'],
      excludeFiles: ['scripts/testing/**'],
      rules: {
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              {
                regex: '^quorate(/|$)',
                message:
                  'Here this name leads to the bundle, which may be missing or old: import from @quorate.',
              },
            ],
          },
        ],
      },
    },
    {
      // These stay as their authors wrote them, since they are the inputs of a benchmark.
      files: ['bench/bugs/*/*.ts'],
      rules: { 'typescript/switch-exhaustiveness-check': 'off', 'long-lists/no-spread': 'off' },
    },
    {
      files: ['**/*.test.ts'],
      rules: {
        'typescript/restrict-template-expressions': 'off',
      },
    },
  ],
})
