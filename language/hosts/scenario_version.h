/* language/hosts/scenario_version.h - the products and versions that a cluster or node may name. */
#ifndef ORRERY_LANGUAGE_SCENARIO_VERSION_H
#define ORRERY_LANGUAGE_SCENARIO_VERSION_H

/* The versions of Windows Server in the order of their release, and then Proxmox VE. versions.h
 * says what each stands for. */
enum scenario_version {
    SCENARIO_VERSION_NONE,
    SCENARIO_VERSION_2008_R2,
    SCENARIO_VERSION_2012,
    SCENARIO_VERSION_2012_R2,
    SCENARIO_VERSION_2016,
    SCENARIO_VERSION_2019,
    SCENARIO_VERSION_2022,
    SCENARIO_VERSION_2025,
    SCENARIO_VERSION_PROXMOX,
    SCENARIO_VERSIONS
};

#endif
