/** What `import ... from 'quorate/machines'` gives in a checkout. */
export * from '@quorate/state-machines'
