/** Said instead of writing over the work of somebody else. */
export const CHANGED_MEANWHILE =
  "Another client has changed the key. Reload it and try again.";
