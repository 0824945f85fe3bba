/** What `import ... from 'quorate/machines'` gives in a checkout. */
export * from '@quorate/core/machines'
