/* language/files/image_scripts.h - the scripts of packaging/, which the build puts into the library. */
#ifndef ORRERY_LANGUAGE_IMAGE_SCRIPTS_H
#define ORRERY_LANGUAGE_IMAGE_SCRIPTS_H

extern const char debian_sh[], archive_sh[], kernel_sh[], build_sh[], modules_sh[], init_sh[];
extern const char fence_sh[], orrery_py[];

#endif
